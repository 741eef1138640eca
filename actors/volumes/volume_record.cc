#include "actors/volumes/volume_record.h"

#include <charconv>
#include <map>

#include "actors/client/ask.h"
#include "actors/client/paths.h"

namespace dfs::volumes {

namespace {

// These are stored, so they never change.
constexpr const char* kDataFolder = "data";
constexpr const char* kBytesXattr = "user.volume.bytes";
constexpr const char* kClaimXattr = "user.volume.claim";
constexpr const char* kCloneXattr = "user.volume.from-volume";
constexpr const char* kPoolXattr = "user.volume.pool";
constexpr const char* kRestoreXattr = "user.volume.from-snapshot";
constexpr const char* kWholeXattr = "user.volume.whole";

Task<Result<void>> write_attribute(Client& client, SetXattr request) {
  DFS_AWAIT_OK(ask_monitor(client, std::move(request), Links::refused));
  co_return Result<void>();
}

}  // namespace

std::string Places::home_of(const std::string& name) const {
  return join_path(root_, name);
}

std::string Places::handle_of(const std::string& name) const {
  return join_path(home_of(name), kDataFolder);
}

std::optional<std::string> Places::name_in(const std::string& handle) const {
  if (!contains(handle)) return std::nullopt;
  std::string name = base_name(parent_path(handle));
  if (name.empty() || handle_of(name) != handle) return std::nullopt;
  return name;
}

bool Places::contains(const std::string& path) const {
  return bad_path(path) == nullptr && path != root_ &&
         path.starts_with(root_ == "/" ? root_ : root_ + "/");
}

std::vector<Xattr> attributes_of(const Record& record) {
  const std::map<std::string, std::string> by_name = {{kBytesXattr, std::to_string(record.bytes)},
                                                      {kClaimXattr, record.claim},
                                                      {kCloneXattr, record.origin.volume},
                                                      {kPoolXattr, record.pool},
                                                      {kRestoreXattr, record.origin.snapshot}};
  std::vector<Xattr> xattrs;
  for (const auto& each : by_name) {
    if (!each.second.empty()) xattrs.push_back({each.first, {each.second}});
  }
  return xattrs;
}

Task<Result<Record>> read_record(Client& client, std::string home, Moment at) {
  DFS_AWAIT_VALUE(const XattrList list,
                  ask_monitor(client, GetXattrs{home, "", false, at}, Links::refused));
  std::map<std::string, std::string> values;
  for (const Xattr& xattr : list.xattrs) values[xattr.name] = xattr.value.bytes;
  Record record{0,
                values[kPoolXattr],
                {values[kRestoreXattr], values[kCloneXattr]},
                values[kClaimXattr],
                values.contains(kWholeXattr)};
  const std::string& size = values[kBytesXattr];
  std::from_chars(size.data(), size.data() + size.size(), record.bytes);
  if (record.bytes > 0) co_return record;
  co_return Error{Code::exists, home + " exists, and the driver has not made it"};
}

Task<Result<void>> write_size(Client& client, std::string home, uint64_t bytes) {
  return write_attribute(client, {std::move(home), kBytesXattr, {std::to_string(bytes)}});
}

Task<Result<void>> mark_whole(Client& client, std::string home) {
  return write_attribute(client, {std::move(home), kWholeXattr, {"yes"}});
}

}  // namespace dfs::volumes
