#include "broker/head_book.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <utility>

#include "broker/whole_file.h"
#include "messages/cluster.h"
#include "messages/cluster/known_heads.h"
#include "messages/encoding/crc32c.h"

namespace dfs {

namespace {

bool is_listed(const std::vector<std::string>& list, const std::string& item) {
  return std::ranges::contains(list, item);
}

// During a change of the keys, the settings have the old key, then both, then the new one.
bool is_of_same_settings(const KnownHeads& stored, const KnownHeads& own) {
  const auto is_own = [&](const std::string& key) { return is_listed(own.keys, key); };
  const bool keys_fit = own.keys.empty() ? stored.keys.empty()
                                         : std::ranges::any_of(stored.keys, is_own) ||
                                               std::ranges::any_of(stored.learned_keys, is_own);
  return keys_fit && stored.configured == own.configured;
}

// Without a stamp, the next head tells its keys again.
void return_to_own_keys(KnownHeads& known) {
  known.learned_keys.clear();
  known.stamp = 0;
}

// Another user must not choose the addresses that this one connects to.
bool is_private_folder(const std::string& folder) {
  struct stat about {};
  return ::lstat(folder.c_str(), &about) == 0 && S_ISDIR(about.st_mode) &&
         about.st_uid == ::geteuid() && (about.st_mode & (S_IWGRP | S_IWOTH)) == 0;
}

// Under sudo, HOME may be that of another user. It must get no folder of root.
bool make_own_folders(const std::filesystem::path& folder) {
  struct stat about {};
  if (::stat(folder.c_str(), &about) == 0) {
    return about.st_uid == ::geteuid() || (about.st_mode & S_ISVTX) != 0;
  }
  if (!folder.has_relative_path() || !make_own_folders(folder.parent_path())) return false;
  return ::mkdir(folder.c_str(), S_IRWXU) == 0 || errno == EEXIST;
}

bool replace_book(const std::string& path, const std::string& bytes) {
  std::string fresh = path + ".XXXXXX";
  const int file = ::mkostemp(fresh.data(), O_CLOEXEC);
  if (file < 0) return false;
  const bool written = std::cmp_equal(::write(file, bytes.data(), bytes.size()), bytes.size()) &&
                       ::fdatasync(file) == 0;
  (void)::close(file);
  if (written && ::rename(fresh.c_str(), path.c_str()) == 0) return true;
  (void)::unlink(fresh.c_str());
  return false;
}

void drop_oldest_books(const std::string& folder) {
  namespace fs = std::filesystem;
  std::vector<std::pair<fs::file_time_type, fs::path>> files;
  std::error_code error;
  for (fs::directory_iterator file(folder, error), end; !error && file != end;
       file.increment(error)) {
    std::error_code gone;
    files.emplace_back(file->last_write_time(gone), file->path());
  }
  std::ranges::sort(files);
  for (size_t i = 0; i + HeadBook::kFilesMax < files.size(); ++i)
    fs::remove(files[i].second, error);
}

}  // namespace

// Without keys, nothing proves which cluster the settings mean. So their brokers stay in front.
std::vector<std::string> KnownHeads::brokers() const {
  std::vector<std::string> all = configured;
  for (const std::string& head : heads) {
    if (!is_listed(all, head)) all.push_back(head);
  }
  const auto place = std::ranges::find(all, first);
  if (place == all.end()) return all;
  const size_t front = keys.empty() && !is_listed(configured, first) ? configured.size() : 0;
  std::rotate(all.begin() + static_cast<std::ptrdiff_t>(front), place, place + 1);
  return all;
}

bool is_head_address(const std::string& broker) {
  return broker.starts_with("tcp://") && !broker.contains('#');
}

std::string user_state_directory() {
  const char* const state = std::getenv("XDG_STATE_HOME");
  if (state != nullptr && state[0] == '/') return std::string(state) + "/zdfs";
  const char* const home = std::getenv("HOME");
  if (home != nullptr && home[0] == '/') return std::string(home) + "/.local/state/zdfs";
  return {};
}

HeadBook::HeadBook(std::vector<std::string> configured, std::vector<std::string> keys,
                   const std::vector<std::string>& directories)
    : known_{std::move(configured), std::move(keys)} {
  for (const std::string& directory : directories) {
    std::error_code unknown;
    const std::string absolute = std::filesystem::absolute(directory, unknown);
    if (!directory.empty() && !unknown) folders_.push_back(absolute + "/known-heads");
  }
  folders_.push_back("/var/tmp/zdfs-" + std::to_string(::geteuid()));
  std::string list;
  for (const std::string& broker : known_.configured) list += broker + ' ';
  name_ = std::to_string(crc32c(list)) + ".heads";
  load();
}

// A folder may have become read-only, so the newest file counts.
void HeadBook::load() {
  std::string newest;
  std::filesystem::file_time_type newest_time;
  for (const std::string& folder : folders_) {
    if (!is_private_folder(folder)) continue;
    const std::string path = folder + "/" + name_;
    std::error_code missing;
    const auto time = std::filesystem::last_write_time(path, missing);
    if (missing || (!newest.empty() && time <= newest_time)) continue;
    const Result<std::string> bytes = read_whole_file(path);
    Result<KnownHeads> stored = bytes ? decode<KnownHeads>(*bytes) : bytes.error();
    if (!stored || !is_of_same_settings(*stored, known_) || stored->heads.size() > kKnownHeadsMax ||
        !std::ranges::all_of(stored->heads, is_head_address) ||
        !std::ranges::all_of(stored->learned_keys, is_public_key)) {
      continue;
    }
    is_saved_ = std::exchange(stored->keys, known_.keys) == known_.keys;
    known_ = std::move(*stored);
    if (!is_saved_) return_to_own_keys(known_);
    newest = path;
    newest_time = time;
  }
  needs_file_ = !newest.empty();
  if (needs_file_) (void)::utimensat(AT_FDCWD, newest.c_str(), nullptr, 0);  // it is in use
}

KnownHeads HeadBook::known() const {
  const std::lock_guard lock(mutex_);
  return known_;
}

bool HeadBook::note(KnownHeads known) {
  const std::lock_guard lock(mutex_);
  known_ = std::move(known);
  needs_file_ =
      needs_file_ || known_.brokers() != known_.configured || !known_.learned_keys.empty();
  is_saved_ = !needs_file_;
  return needs_file_;
}

void HeadBook::forget_keys() {
  KnownHeads heads = known();
  return_to_own_keys(heads);
  note(std::move(heads));
}

void HeadBook::save() {
  const std::lock_guard one_at_a_time(saving_);
  std::string bytes;
  {
    const std::lock_guard lock(mutex_);
    if (std::exchange(is_saved_, true)) return;
    bytes = encode(known_);
  }
  for (const std::string& folder : folders_) {
    if (!make_own_folders(folder) || !is_private_folder(folder)) continue;
    if (replace_book(folder + "/" + name_, bytes)) return drop_oldest_books(folder);
  }
}

std::shared_ptr<HeadBook> open_head_book(const std::vector<std::string>& configured,
                                         const Security* security,
                                         const std::vector<std::string>& directories) {
  return std::make_shared<HeadBook>(
      configured, security != nullptr ? security->cluster_keys : std::vector<std::string>(),
      directories);
}

}  // namespace dfs
