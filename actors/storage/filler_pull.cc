// How one block comes from another node.
#include "actors/storage/filler_flight.h"
#include "messages/encoding/crc32c.h"

namespace dfs::storage {

namespace {

constexpr int kBusyRetries = 40;
constexpr Duration kBusyPause = std::chrono::milliseconds(50);

Error error_of(Code code, const FillSource& source, const BlockKey& key, std::string what) {
  return {code,
          name_of(source) + ", block " + to_string(key) + ": " + what,
          {{"node", std::to_string(source.node)}}};
}

}  // namespace

Task<void> Filler::pull(Fill& fill, BlockView block, size_t lister) {
  const Flight flight(*this, fill, block.length);
  std::vector<Error> errors;
  for (const size_t i : order_of_sources(fill, lister)) {
    if (fill.failure) co_return;
    Copied copied = DFS_AWAIT(copy(fill.request.epoch, block, fill.request.sources[i]));
    if (copied.trouble == Trouble::none) {
      ++fill.progress.blocks_done;
      fill.progress.bytes_done += block.length;
      co_return;
    }
    if (copied.trouble == Trouble::own) {
      fill.failure = std::move(copied.error);
      co_return;
    }
    errors.push_back(std::move(copied.error));
    if (copied.trouble == Trouble::other_content) break;
  }
  conclude(fill, block, errors);
}

void Filler::offered(const std::string& by, const BlockView& block) {
  const GroupView* const group = membership_.group(block.group);
  const bool member = group != nullptr && group->has_member(membership_.identity().node);
  const BlockKey key{block.object, block.index, block.group};
  if (!member || removing_(block.group) || block.length > kBlockBytesMax ||
      offered_.size() >= kOfferedMax || store_.has_good(key, block.length, block.crc32c)) {
    return;
  }
  for (const NodeView& node : membership_.map().nodes) {
    const FillSource source{node.node, node.endpoint, false};
    if (name_of(source) == by) return offered_.spawn(take_offered(block, source));
  }
}

Task<void> Filler::take_offered(BlockView block, FillSource source) {
  const GroupView* const group = membership_.group(block.group);
  const Copied copied = DFS_AWAIT(copy(group->epoch, block, source));
  const BlockKey key{block.object, block.index, block.group};
  if (copied.trouble == Trouble::none) {
    bus_.log(Level::info, "a block came back from a node that was about to drop it",
             {{"block", to_string(key)}, {"from", name_of(source)}});
  } else {
    bus_.log(Level::warn, "an offered block could not be had",
             {{"block", to_string(key)}, {"error", copied.error.describe()}});
  }
}

// All parts of a block from one source, verified one by one and, before the last is written, as
// what was listed.
Task<Filler::Copied> Filler::copy(Epoch epoch, BlockView block, FillSource source) {
  const BlockKey key{block.object, block.index, block.group};
  HintView hint;
  const GroupView* const group = membership_.group(key.group);
  if (key.index == 0 || (group != nullptr && membership_.code_of(*group).is_set())) {
    Result<HintView> told = DFS_AWAIT(hint_of(key, source));
    if (!told) co_return Copied{Trouble::source, std::move(told).error()};
    hint = std::move(*told);
  }
  Writing writing(store_, room_,
                  {.key = key,
                   .epoch = epoch,
                   .capacity = std::max<uint64_t>(block.length, 1),
                   .path_hint = std::move(hint.path),
                   .repair = true,
                   .file_hint = hint.file});
  uint64_t offset = 0;
  uint32_t crc = 0;
  bool last = false;
  while (!last) {
    const uint64_t size = std::min<uint64_t>(kPartBytes, block.length - offset);
    Part part;
    if (size > 0) {
      Result<Part> read = DFS_AWAIT(read_part(source, key, block.length, offset));
      if (!read) co_return Copied{Trouble::source, read.error()};
      part = std::move(*read);
    }
    crc = crc32c_combine(crc, part.crc32c, size);
    part.offset = offset;
    offset += size;
    last = part.last = offset == block.length;
    if (last && crc != block.crc32c) {
      co_return Copied{Trouble::source,
                       error_of(Code::invalid, source, key, "it is not what was listed")};
    }
    if (last) part.shard = hint.shard;
    const Result<void> taken = DFS_AWAIT(writing.add(std::move(part)));
    if (!taken) co_return own_trouble(taken.error(), source, key);
  }
  co_return Copied{};
}

// The part at `offset` of a block that has `length` bytes.
Task<Result<Part>> Filler::read_part(FillSource source, BlockKey key, uint64_t length,
                                     uint64_t offset) {
  const auto size = static_cast<uint32_t>(std::min<uint64_t>(kPartBytes, length - offset));
  DFS_AWAIT(pacer_.take(size));
  ReadBlock request{
      key.object, key.index, key.group, offset, size, true, membership_.grant_to_read(key.object)};
  Result<Answer<ReadBlock>> answer = DFS_AWAIT(ask(source, std::move(request)));
  if (!answer) co_return error_of(answer.code(), source, key, answer.error().text);
  if (answer->payload.size() != size || answer->message.block_length != length) {
    co_return error_of(Code::malformed, source, key, "it sent another length");
  }
  co_return Part{offset, std::move(answer->payload), answer->message.crc32c};
}

// Why the own store did not take it: the source's doing, or this node's.
Filler::Copied Filler::own_trouble(const Error& error, const FillSource& source,
                                   const BlockKey& key) {
  switch (error.code) {
    case Code::corrupt:  // the bytes are not those that the source vouched for
      return {Trouble::source, error_of(Code::malformed, source, key, error.text)};
    case Code::invalid:  // here already, good, with other content
      return {Trouble::other_content, error_of(Code::invalid, source, key, error.text)};
    case Code::busy:  // being removed here: to be looked at again
      return {Trouble::other_content, error_of(Code::no_such_block, source, key, error.text)};
    default:
      return {Trouble::own, error};
  }
}

// A first block is not copied without what it says of its file: were this copy the last one, and
// the heads gone, the file would have lost its name. A node too old to be asked has no such hint
// read.
Task<Result<HintView>> Filler::hint_of(BlockKey key, FillSource source) {
  ReadHints request{.blocks = {}, .frames = true};
  request.blocks.push_back({key.object, key.index, key.group});
  Result<Answer<ReadHints>> answer = DFS_AWAIT(ask(source, std::move(request)));
  if (answer.code() == Code::unsupported) co_return HintView();
  if (!answer) co_return error_of(answer.code(), source, key, answer.error().text);
  std::vector<HintView>& hints = answer->message.hints;
  if (hints.size() != 1 || !hints.front().found || hints.front().path.size() > kPathBytesMax) {
    co_return error_of(Code::no_such_block, source, key, "its header could not be read");
  }
  HintView& hint = hints.front();
  DFS_CO_VALUE(hint.file, membership_.pack_keys().for_disk(key.object, hint.file));
  co_return std::move(hint);
}

template <Request R>
Task<Result<Answer<R>>> Filler::ask(FillSource source, R request) {
  const std::string to = name_of(source);
  for (int attempt = 1;; ++attempt) {
    CallOptions options;
    options.deadline = settings_.source_deadline;
    if constexpr (requires { request.length; }) {  // as long as its bytes come, it is not over
      options.reply_bytes = request.length;
      options.moving = [](uint64_t) {};
    }
    Result<Answer<R>> answer =
        DFS_AWAIT(calls_.call<R>(source.endpoint, to, request, std::move(options)));
    if (answer || answer.code() != Code::busy || attempt == kBusyRetries) co_return answer;
    const Duration told = std::chrono::milliseconds(answer.error().retry_after_ms);
    DFS_AWAIT(sleep(bus_, std::max(told, kBusyPause)));
  }
}

}  // namespace dfs::storage
