// A file of the cluster as the content of an answer.
#pragma once

#include <deque>
#include <memory>
#include <optional>
#include <string>

#include "actors/gateway/common/downloads.h"
#include "actors/gateway/common/sessions.h"
#include "actors/gateway/http/http.h"

namespace dfs::gateway {

// A range of a file on its way from the nodes.
struct Window {
  explicit Window(ByteRange its_range) : range(its_range) {}
  // The next bytes of the range, after their check.
  void add(Payload piece);

  const ByteRange range;
  std::deque<Payload> pieces;  // that nobody has taken yet
  std::optional<Result<void>> outcome;
  Signal changed;
};

// Reads a range in windows, a few at once, and gives each piece away when it arrives. So a client
// that reads slowly, or not at all, holds up no flow of the cluster and little memory.
class WindowedContent : public Content {
 public:
  // Windows that are on their way or wait. Together they have about Downloads::window_bytes().
  static constexpr size_t kWindowsMax = 16;

  WindowedContent(Bus& bus, ByteRange range, Downloads& downloads, std::string user = {});
  Task<Result<Pieces>> next() override;
  bool ahead() const override { return downloads_.read_ahead(); }
  // The heads have just let the reader open this file. So its bytes may come from HotObjects.
  void may_be_hot(const InodeInfo& info);

 protected:
  // The destructor of each subclass calls it, because the flows use that class.
  void end_fetches() { fetches_.clear(); }

 private:
  // The length of the first window of `rest`: from 1 to `most`, which is a power of two.
  virtual Task<Result<uint64_t>> cut(ByteRange rest, uint64_t most) = 0;
  // Adds all bytes of the window, or fails.
  virtual Task<Result<void>> fetch(std::shared_ptr<Window> window) = 0;

  bool wants_window() const;
  Task<void> fill(std::shared_ptr<Window> window);
  Pieces take_from(Window& window);
  Payload begin_hot();
  void copy_hot(const Pieces& pieces);

  Bus& bus_;
  Downloads& downloads_;
  const std::string user_;
  const Downloads::UnderWay counted_{downloads_};
  uint64_t given_;  // offsets in the file: of the next byte for the client,
  uint64_t asked_;  // of the next window,
  const uint64_t end_;
  std::deque<std::shared_ptr<Window>> windows_;
  std::string hot_name_;  // empty: the content is never kept
  bool is_whole_ = false;
  bool begun_ = false;
  HotObjects::Buffer hot_copy_;  // of the bytes so far, or null
  TaskScope fetches_;
};

// Each window is a get of its own. All read the state after one log entry, so the file may be
// replaced or removed meanwhile. When history no longer has that state, they read the present. The
// file must then be unchanged.
class FileContent : public WindowedContent {
 public:
  FileContent(std::shared_ptr<Session> session, std::string path, Moment at, InodeInfo info,
              ByteRange range, Downloads& downloads)
      : WindowedContent(session->bus, range, downloads, session->user),
        session_(std::move(session)),
        path_(std::move(path)),
        info_(std::move(info)),
        at_(std::move(at)) {}
  ~FileContent() override { end_fetches(); }

 private:
  Task<Result<uint64_t>> cut(ByteRange rest, uint64_t most) override;
  Task<Result<void>> fetch(std::shared_ptr<Window> window) override;

  const std::shared_ptr<Session> session_;
  const std::string path_;
  const InodeInfo info_;
  Moment at_;  // the latest that is known to have this content
};

}  // namespace dfs::gateway
