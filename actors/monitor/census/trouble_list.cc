#include "actors/monitor/census/trouble_list.h"

#include "actors/monitor/buckets/key_versions.h"
#include "actors/monitor/recovery/holdings.h"
#include "messages/encoding/hex.h"

namespace dfs {

namespace {

constexpr size_t kListedRowBytes = 96;  // of memory, besides the key
constexpr size_t kTroublePageBytes = kBodyBytesMax / 4;
constexpr size_t kTroublePageReads = 16384;

// Names the files of one page. A file that is gone gets no path.
class TroubleNames {
 public:
  TroubleNames(Rows& rows, LogIndex last) : rows_(rows), last_(last) {}

  bool has_read_enough() const { return reads_ >= kTroublePageReads; }

  Result<TroubledFile> of(const std::string& row) {
    if (row.front() == keys::kEntry) return below(read_u64(row, 1), row.substr(1 + sizeof(Ino)));
    if (row.front() == keys::kKeyVersion) return of_version(row);
    DFS_VALUE(const FormerList named, name_former(rows_, last_, row, reads_));
    if (named.files.empty()) return TroubledFile();
    return TroubledFile{named.files.front().path, false, named.files.front().snapshot};
  }

 private:
  Result<TroubledFile> of_version(const std::string& row) {
    DFS_VALUE(const std::optional<std::string> value, rows_.table().get(row));
    if (!value) return TroubledFile();
    DFS_VALUE(const RecordedVersion version, recorded_version(row, *value));
    DFS_VALUE(TroubledFile file, below(version.bucket, version.key));
    file.version = version.id;
    return file;
  }

  // The files of one directory follow each other.
  Result<TroubledFile> below(Ino directory, const std::string& name) {
    if (std::exchange(directory_, directory) != directory) {
      DFS_VALUE(path_, search_path_of(rows_, last_, directory, reads_));
    }
    return TroubledFile{path_ + "/" + name};
  }

  Rows& rows_;
  const LogIndex last_;
  size_t reads_ = 0;
  Ino directory_ = 0;
  std::string path_;
};

}  // namespace

void TroubleList::add(const std::string& row, bool is_lost) {
  if (rows_.contains(row)) return;  // a removed file may become history during the count
  ++(is_lost ? counts_.lost : counts_.unreadable);
  if (bytes_left_ < row.size() + kListedRowBytes) return;
  bytes_left_ -= row.size() + kListedRowBytes;
  rows_.emplace(row, is_lost);
}

Result<TroubledFileList> TroubleList::page(Rows& rows, LogIndex last,
                                           const ListTroubledFiles& request) const {
  const std::optional<std::string> after = from_hex(request.after);
  if (!after) return Error{Code::invalid, "no page has ended there; begin the list again"};
  TroubledFileList list;
  list.unlisted = counts_.lost + counts_.unreadable - rows_.size();
  TroubleNames names(rows, last);
  size_t bytes = 0;
  size_t taken = 0;
  for (auto row = rows_.upper_bound(*after); row != rows_.end(); ++row, ++taken) {
    if (taken == request.limit || bytes >= kTroublePageBytes || names.has_read_enough()) {
      list.next = to_hex(std::prev(row)->first);
      break;
    }
    DFS_VALUE(TroubledFile file, names.of(row->first));
    file.lost = row->second;
    bytes += file.path.size() + file.snapshot.size() + file.version.size();
    if (!file.path.empty()) list.files.push_back(std::move(file));
  }
  return list;
}

}  // namespace dfs
