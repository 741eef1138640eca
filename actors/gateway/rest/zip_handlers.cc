// Directories and selections as ZIP archives.
#include <algorithm>

#include "actors/client/trees/zip_archive.h"
#include "actors/gateway/common/content_headers.h"
#include "actors/gateway/common/paths.h"
#include "actors/gateway/http/text.h"
#include "actors/gateway/rest/handlers.h"
#include "messages/path_text.h"

namespace dfs::gateway {

namespace {

constexpr size_t kSelectionBytesMax = 4 << 20;

class ZipContent : public Content {
 public:
  ZipContent(const Call& call, std::vector<std::string> roots, Moment at, std::string base)
      : session_(call.session),
        downloads_(*call.downloads),
        archive_(session_->client, std::move(roots), std::move(at), std::move(base)) {
    if (!call.visitor) return;
    // The target of a symbolic link may name what is outside of the shared tree.
    archive_.hide([](const WalkedEntry& entry) {
      return entry.info.type == FileType::link || entry.path.ends_with(kPartialSuffix);
    });
  }

  Task<Result<void>> begin() { return archive_.begin(); }
  bool ahead() const override { return downloads_.read_ahead(); }
  Task<Result<Pieces>> next() override {
    const uint64_t window = downloads_.window_bytes();
    const auto share = DFS_AWAIT(downloads_.take_memory(session_->bus, session_->user, window));
    DFS_AWAIT_VALUE(std::string bytes, archive_.next(window));
    Pieces pieces;
    if (!bytes.empty()) pieces.push_back(Payload::of(std::move(bytes)));
    co_return pieces;
  }

 private:
  std::shared_ptr<Session> session_;
  Downloads& downloads_;
  const Downloads::UnderWay counted_{downloads_};
  ZipArchive archive_;
};

// The paths that the fields `name` of a form select in the directory.
Task<Result<std::vector<std::string>>> selection_in(Call call) {
  DFS_AWAIT_VALUE(const std::string form, small_body(call, kSelectionBytesMax));
  std::vector<std::string> paths;
  for (const std::string_view field : items_of(form, '&')) {
    if (!field.starts_with("name=")) continue;
    std::string value(cut_at(field, '=').second);
    std::replace(value.begin(), value.end(), '+', ' ');
    DFS_CO_VALUE(const std::string text, unescaped(value));
    DFS_CO_VALUE(const std::string name, path_of_text(text));
    paths.push_back(name.starts_with('/') ? name : join_path(call.path, name));
    if (bad_path(paths.back()) != nullptr || !is_within(paths.back(), call.path)) {
      co_return Error{Code::bad_name, text + " is no name in " + call.path};
    }
  }
  if (paths.empty()) co_return Error{Code::invalid, "the form has no field `name`"};
  co_return paths;
}

}  // namespace

Answered get_zip(Call call) {
  DFS_CO_VALUE(const Moment at, moment_of(*call.request));
  std::vector<std::string> roots{call.path};
  std::string base = parent_path(call.path);
  if (call.request->method == "POST") {
    DFS_AWAIT_VALUE(roots, selection_in(call));
    base = call.path;
  }
  auto content = std::make_shared<ZipContent>(call, std::move(roots), at, std::move(base));
  DFS_AWAIT_OK(content->begin());
  const std::string name = (call.path == "/" ? "files" : name_in(call.path)) + ".zip";
  co_return HttpResponse{200,
                         {{"Content-Type", "application/zip"},
                          {"Content-Disposition", disposition("attachment", name)},
                          {"Cache-Control", "no-store"}},
                         {},
                         std::move(content),
                         Content::kUnknownSize};
}

}  // namespace dfs::gateway
