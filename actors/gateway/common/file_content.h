// A file of the cluster as the content of an answer.
#pragma once

#include <memory>
#include <string>

#include "actors/gateway/common/hot_objects.h"
#include "actors/gateway/common/sessions.h"
#include "actors/gateway/common/transfer_memory.h"
#include "actors/gateway/http/http.h"

namespace dfs::gateway {

// What all downloads of a gateway have in common.
struct Downloads {
  HotObjects hot;
  size_t under_way = 0;                  // by which their windows get smaller
  TransferMemory fetching{16ull << 20};  // for windows on their way from the nodes

  uint64_t window_bytes() const;
  bool read_ahead() const;  // unless there are many downloads
  Task<std::shared_ptr<TransferMemory::Share>> take_memory(Bus& bus, uint64_t window);
};

// Reads a range window by window. So a client that reads slowly, or not at all, holds up no flow of
// the cluster and no more memory than two windows.
class WindowedContent : public Content {
 public:
  WindowedContent(std::shared_ptr<Session> session, ByteRange range, Downloads& downloads);
  ~WindowedContent() override;
  Task<Result<Pieces>> next() override;
  bool ahead() const override { return downloads_.read_ahead(); }
  // The heads have just let the reader open this file. So its bytes may come from HotObjects.
  void may_be_hot(const InodeInfo& info);

 protected:
  Session& session() const { return *session_; }

 private:
  virtual Task<Result<Pieces>> fetch(ByteRange window) = 0;
  Payload begin_hot();
  void copy_hot(const Result<Pieces>& window);

  std::shared_ptr<Session> session_;
  uint64_t offset_;
  const uint64_t end_;
  Downloads& downloads_;
  std::string hot_name_;  // empty: the content is never kept
  bool is_whole_ = false;
  bool begun_ = false;
  HotObjects::Buffer hot_copy_;  // of the windows so far, or null
};

// Each window is a get of its own. All read the state after one log entry, so the file may be
// replaced or removed meanwhile.
class FileContent : public WindowedContent {
 public:
  FileContent(std::shared_ptr<Session> session, std::string path, Moment at, ByteRange range,
              Downloads& downloads)
      : WindowedContent(std::move(session), range, downloads),
        path_(std::move(path)),
        at_(std::move(at)) {}

 private:
  Task<Result<Pieces>> fetch(ByteRange window) override;

  const std::string path_;
  const Moment at_;
};

}  // namespace dfs::gateway
