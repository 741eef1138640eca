#include "messages/doors/joined.h"

#include "messages/doors/buckets.h"
#include "messages/encoding/sparse.h"
#include "messages/namespace.h"

namespace dfs {

std::string joinable_path(const CommitFile& request) {
  return request.fence == 0 ? request.path : std::string();
}

std::string joinable_path(const PutKey& request) {
  const bool is_plain = !request.stored.empty() && request.upload.empty();
  return is_plain && !request.name.is_directory() ? request.name.path() : std::string();
}

std::string joinable_path(const DeleteKey& request) {
  const KeyName& name = request.name;
  return name.version.empty() && !name.is_directory() ? name.path() : std::string();
}

std::string encode_sparse(const CommitFile& put) {
  return sparse_bytes_of(put);
}

std::string encode_sparse(const PutKey& put) {
  std::string out;
  Writer writer(out);
  write_sparse(writer, put, [&]<class F>(const F& field) {
    if constexpr (std::same_as<F, std::vector<CommitFile>>) {
      writer.array(field.size());
      for (const CommitFile& stored : field) write_sparse(writer, stored);
    } else {
      write_value(writer, field);
    }
  });
  return out;
}

const char* JoinChanges::invalid() const {
  const size_t packs = !changes.empty() && changes.back().type == Type::CommitPack ? 1 : 0;
  const size_t count = changes.size() - packs;
  return count == 0 || count > kJoinedChangesMax ? "changes are not 1 to 64" : nullptr;
}

}  // namespace dfs
