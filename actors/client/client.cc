#include "actors/client/client.h"

#include "actors/client/operations/client_state.h"
#include "actors/client/operations/verify_put.h"
#include "actors/client/transfers/download.h"
#include "actors/client/transfers/upload.h"

namespace dfs {

Task<Result<std::string>> Source::fetch(uint64_t, size_t) {
  co_return std::string();
}

Task<Result<Payload>> Source::borrow(size_t) {
  co_return Payload();
}

Client::Client(Bus& bus, ClientSettings settings)
    : state_(std::make_unique<State>(*this, bus, settings)) {}

Client::~Client() = default;

void Client::start(std::function<void(Result<void>)> ready) {
  if (state_->opened) state_->scope.spawn(state_->hear_changes());
  ready({});
}

void Client::receive(Envelope envelope) {
  // What is no reply that somebody waits for comes too late; nobody sends requests to a client.
  (void)state_->calls.receive(envelope);
}

void Client::observe(const std::string& topic, Envelope envelope) {
  if (!topic.starts_with(kEventTopic) || envelope.header.type != Event::kType) return;
  const Result<Event> event = decode<Event>(envelope.body);
  if (!event) {
    state_->bus.log(Level::debug, "undecodable event", {{"why", event.error().text}});
    return;
  }
  state_->hear(*event);
}

void Client::link_down(const Link& link) {
  state_->calls.link_down(link);
  state_->cluster_name.link_down(link);
}

void Client::stop(std::function<void()> stopped) {
  state_->scope.clear();
  state_->locks.finish(std::move(stopped));
}

Task<Result<TransferReport>> Client::State::put(std::shared_ptr<Source> source, std::string path,
                                                TransferOptions options) {
  if (options.verify && !source->seekable()) {
    co_return Error{Code::usage,
                    "a stream cannot be read again, so there is nothing to verify with"};
  }
  while (options.trace == 0) options.trace = bus.random();
  const uint64_t trace = options.trace;
  Upload upload(workbench(), source, path, options);
  Result<TransferReport> report = DFS_AWAIT(upload.run());
  if (!report) co_return traced(std::move(report).error(), trace);
  if (!options.verify) co_return report;
  const Result<void> verified = DFS_AWAIT(
      verify_put(workbench(), std::move(source), std::move(path), std::move(options), *report));
  if (!verified) co_return traced(verified.error(), trace);
  co_return report;
}

Task<Result<TransferReport>> Client::State::get(std::string path, std::shared_ptr<Sink> sink,
                                                TransferOptions options) {
  while (options.trace == 0) options.trace = bus.random();
  const uint64_t trace = options.trace;
  Download download(workbench(), std::move(path), std::move(sink), std::move(options));
  Result<TransferReport> report = DFS_AWAIT(download.run());
  if (!report) co_return traced(std::move(report).error(), trace);
  co_return report;
}

Task<Result<TransferReport>> Client::put(std::shared_ptr<Source> source, std::string path,
                                         TransferOptions options) {
  if (!source->seekable() || source->size() == Source::kUnknownSize) {
    // It can be read once, so where it goes must be known before.
    DFS_AWAIT_VALUE(std::string real, resolve(ResolvePath{path}));
    path = std::move(real);
  }
  std::vector<State::Way> ways(1);
  ways[0].path = &path;
  co_return DFS_AWAIT(state_->through_links<TransferReport>(
      std::move(ways), [&] { return state_->put(source, path, options); }));
}

Task<Result<TransferReport>> Client::get(std::string path, std::shared_ptr<Sink> sink,
                                         TransferOptions options) {
  std::vector<State::Way> ways(1);
  ways[0] = {&path, options.stale, options.at};
  co_return DFS_AWAIT(state_->through_links<TransferReport>(
      std::move(ways), [&] { return state_->get(path, sink, options); }));
}

Locks& Client::locks() {
  return state_->locks;
}

TaskScope& Client::scope() {
  return state_->scope;
}
Bus& Client::bus() {
  return state_->bus;
}

Workbench Client::workbench() {
  return state_->workbench();
}

Calls& Client::calls() {
  return state_->calls;
}

}  // namespace dfs
