#include "actors/client/object_copy.h"

#include "actors/client/transfers/slice_reader.h"
#include "actors/client/transfers/upload.h"
#include "messages/cluster.h"
#include "messages/rebuild.h"

namespace dfs {

namespace {

constexpr uint32_t kCopyJobs = 2;
constexpr Duration kCopyDeadline = std::chrono::seconds(30);  // without any progress
// The source may pause for minutes, and a large object should not begin again for that.
constexpr Duration kArrivalDeadline = std::chrono::minutes(10);
constexpr Duration kHintDeadline = std::chrono::seconds(5);
constexpr const char* kWhichFile = "; dfsctl fsck names the file";

// The reader and the order outlive the upload.
class StoredBytes : public Source {
 public:
  StoredBytes(SliceReader& reader, const ObjectCopy& order, const ObjectView& object)
      : reader_(reader), order_(order), size_(object.size), block_(object.layout.block_bytes) {}

  uint64_t size() const override { return size_; }
  bool seekable() const override { return true; }
  Result<size_t> read(uint64_t, void*, size_t) override { return size_t{0}; }

  // With any other code, the upload would blame its own nodes and try again.
  Task<Result<std::string>> fetch(uint64_t offset, size_t size) override {
    Result<std::string> bytes = DFS_AWAIT(gather(offset, size));
    if (!bytes) co_return Error{Code::conflict, bytes.error().text + kWhichFile};
    co_return bytes;
  }

 private:
  Task<Result<std::string>> gather(uint64_t offset, size_t size) {
    if (offset % block_ == 0) DFS_AWAIT_OK(order_.before_block(std::min(block_, size_ - offset)));
    const FileRange range{offset, size};
    DFS_AWAIT_VALUE(const std::vector<Payload> pieces, reader_.read(range, true));
    std::string bytes;
    bytes.reserve(size);
    for (const Payload& piece : pieces) bytes += piece.view();
    co_return bytes;
  }

  SliceReader& reader_;
  const ObjectCopy& order_;
  const uint64_t size_;
  const uint64_t block_;
};

class ArrivingBytes : public Source {
 public:
  using Read = std::function<Task<Result<std::string>>(FileRange)>;
  ArrivingBytes(uint64_t size, Read read) : size_(size), read_(std::move(read)) {}

  uint64_t size() const override { return size_; }
  bool seekable() const override { return true; }
  Result<size_t> read(uint64_t, void*, size_t) override { return size_t{0}; }

  Task<Result<std::string>> fetch(uint64_t offset, size_t size) override {
    const FileRange range{offset, size};
    Result<std::string> bytes = DFS_AWAIT(read_(range));
    if (!bytes) co_return Error{Code::conflict, bytes.error().text};  // as in StoredBytes
    co_return bytes;
  }

 private:
  const uint64_t size_;
  const Read read_;
};

TransferOptions options_of_copy(uint64_t block_bytes, uint32_t jobs, Duration deadline) {
  TransferOptions options;
  options.deadline = deadline;
  options.jobs = jobs;
  options.block_bytes = block_bytes;
  options.lock = {};
  options.resume = {};
  return options;
}

Task<Result<SliceList>> locate_again(const ObjectCopy* order) {
  co_return order->locate();
}

}  // namespace

// Only the block has the sealed path.
Task<Result<ObjectLabel>> label_of_object(Calls* calls, SliceList object) {
  const Layout& layout = object.objects.front().layout;
  for (const GroupRoute& route : object.routes) {
    if (route.group != layout.group_of(0)) continue;
    for (const GroupMember& member : route.members) {
      if (!member.up) continue;
      ReadHints request{.blocks = {}, .frames = true};
      request.blocks.push_back({layout.object, 0, route.group + member.slot});
      CallOptions call;
      call.deadline = kHintDeadline;
      const Result<Answer<ReadHints>> answer = DFS_AWAIT(
          calls->call(member.endpoint, storage_address(member.node), request, std::move(call)));
      if (!answer || answer->message.hints.empty()) continue;
      const HintView& hint = answer->message.hints.front();
      if (hint.found) co_return ObjectLabel{hint.path, hint.file};
    }
  }
  co_return Error{Code::unavailable,
                  "no node gives the first block of " + object.path + kWhichFile};
}

Task<Result<void>> copy_object(Workbench bench, ObjectCopy order) {
  DFS_CO_VALUE(const SliceList list, order.locate());
  const ObjectView& object = list.objects.front();
  DFS_AWAIT_VALUE(ObjectLabel label, label_of_object(&bench.calls, list));
  FileName name{std::move(label.path), std::move(label.hint)};
  name.hint.size = object.size;
  name.hint.block_bytes = object.layout.block_bytes;
  if (name.hint.written_ms == 0) name.hint.written_ms = order.created_ms;
  const TransferOptions options =
      options_of_copy(object.layout.block_bytes, kCopyJobs, kCopyDeadline);
  ReadMemory memory(bench.bus, kPartBytes);
  SliceReader reader(bench, options, memory, [&](FileRange) { return locate_again(&order); });
  Upload upload(bench, std::make_shared<StoredBytes>(reader, order, object), list.path, options);
  upload.make_replacement(order.frees);
  upload.make_move({object.layout.object, order.grant, order.pool}, std::move(name), order.commit);
  const Result<TransferReport> report = DFS_AWAIT(upload.run());
  DFS_AWAIT(sleep(bench.bus, Duration::zero()));  // not on the stack of a flow of `memory`
  if (!report) co_return report.error();
  co_return Result<void>();
}

// One stream asks for the bytes in their order.
Task<Result<void>> store_object(Workbench bench, ObjectArrival order) {
  Upload upload(bench, std::make_shared<ArrivingBytes>(order.label.hint.size, order.read),
                "object " + std::to_string(order.object),
                options_of_copy(order.label.hint.block_bytes, 1,
                                order.format ? kCopyDeadline : kArrivalDeadline));
  if (order.format) upload.use_format(*order.format);
  upload.make_move({order.object, order.grant, order.pool}, {order.label.path, order.label.hint},
                   order.commit);
  DFS_AWAIT_OK(upload.run());
  co_return Result<void>();
}

Task<Result<void>> store_content(Workbench bench, ContentArrival order) {
  Upload upload(bench, std::make_shared<ArrivingBytes>(order.size, order.read), order.path,
                options_of_copy(0, 1, kCopyDeadline));
  upload.make_key(order.hinted_path, order.commit);
  if (order.encrypts) upload.use_server_key();
  DFS_AWAIT_OK(upload.run());
  co_return Result<void>();
}

}  // namespace dfs
