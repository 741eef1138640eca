// What the parts of Client share.
#pragma once

#include <algorithm>

#include "actors/client/cache/cluster_name.h"
#include "actors/client/cache/opened_files.h"
#include "actors/client/client.h"
#include "actors/client/locks.h"
#include "actors/client/operations/next_content.h"
#include "actors/client/transfers/client_packs.h"
#include "actors/client/transfers/joined_packs.h"
#include "actors/client/transfers/part_buffers.h"
#include "actors/client/transfers/transfer.h"
#include "messages/cluster/traces.h"
#include "messages/doors/slices.h"
#include "messages/links.h"

namespace dfs {

// The error with the trace of the requests that it came of, under which the log knows them too.
inline Error traced(Error error, uint64_t trace) {
  error.cause.emplace("trace", trace_text(trace));
  return error;
}

struct Client::State {
  State(Client& c, Bus& b, ClientSettings s)
      : client(c), bus(b), settings(std::move(s)), calls(b), locks(b, calls, settings.deadline) {
    calls.set_pass([this] { return pass; });
    if (settings.trusts_events) opened = std::make_unique<OpenedFiles>(bus);
    if (settings.spreads_reads) calls.spread_reads();
    take_ticket(settings.ticket);
  }
  ~State() {
    bus.cancel(ticket_timer);
    bus.cancel(pass_timer);
  }

  Workbench workbench() {
    return {bus,
            calls,
            buffers,
            spare_plan,
            locks,
            settings.random_bytes,
            settings.deadline,
            settings.cache,
            cluster_name,
            joiner,
            opened.get(),
            &packs};
  }

  // The reply of the heads, without the envelope around it.
  template <Request R>
  Task<Result<typename R::Reply>> ask(R request, Duration deadline = Duration::zero()) {
    return ask_within(client, std::move(request), deadline);
  }
  template <Request R>
  Task<Result<typename R::Reply>> ask_service(std::string service, R request,
                                              Duration deadline = Duration::zero()) {
    return detail::ask(client, std::move(service), std::move(request), Links::refused, deadline);
  }
  Task<Result<void>> ask_once(const Question& question);

  // The same, for a change that heeds the locks of other clients. The heads refuse it while another
  // client has a lock there. Then this waits for the locks in `wishes` and sends the change again.
  template <Request R>
  Task<Result<typename R::Reply>> ask_heeding(R request, std::vector<LockWish> wishes,
                                              LockOptions lock) {
    if (lock.take) request.under = {true, lock.owner, {}};
    Result<typename R::Reply> reply = DFS_AWAIT(ask(request));
    if (reply.code() != Code::locked || lock.wait == Duration::zero()) co_return reply;
    LockOwner owner(locks, lock.owner);
    request.under.owner = owner.name();
    for (const LockWish& wish : wishes) {
      DFS_AWAIT_VALUE(const LockReply locked, owner.acquire(wish));
      request.under.locks.push_back(locked.lock);
    }
    reply = DFS_AWAIT(ask(std::move(request)));
    co_return reply;
  }

  // The same of a request about what is at its path, wherever symbolic links lead (links.h).
  template <Request R>
  Task<Result<typename R::Reply>> ask_there(R request, Links links = Links::followed) {
    return ask_monitor(client, std::move(request), links);
  }

  // A path that an operation is about, and the state in which it is looked for.
  struct Way {
    std::string* path = nullptr;
    bool stale = false;
    Moment at = {};
  };
  // Runs an operation on these paths, and again with where a symbolic link leads in its place for
  // as long as one is in the way.
  template <class T>
  Task<Result<T>> through_links(std::vector<Way> ways, std::function<Task<Result<T>>()> operate) {
    const size_t most = kLinksMax * std::max<size_t>(1, ways.size() / 2);
    for (uint32_t links = 0;;) {
      Result<T> result = DFS_AWAIT(operate());
      if (result.code() != Code::is_link) co_return result;
      DFS_AWAIT_VALUE(const uint32_t followed, follow(result.error(), ways));
      links += followed;
      if (links > most) co_return too_many_links(result.error());
    }
  }
  // Puts where the link of an `is_link` leads in its place in the path that the error is about, and
  // in all others through it, and tells how many links that were.
  Task<Result<uint32_t>> follow(Error error, std::vector<Way> ways);
  static Error too_many_links(const Error& error);

  // Operations as their namesakes, on paths that no symbolic link is in the way of.
  Task<Result<RenameReply>> rename(Rename request, LockOptions lock);
  Task<Result<RemoveReply>> remove(Remove request, LockOptions lock);
  Task<Result<CopyFileReply>> copy(CopyFile request, LockOptions lock);
  Task<Result<CopyFilesReply>> copy_files(CopyFiles request, LockOptions lock);
  Task<Result<TransferReport>> put(std::shared_ptr<Source> source, std::string path,
                                   TransferOptions options);
  Task<Result<TransferReport>> get(std::string path, std::shared_ptr<Sink> sink,
                                   TransferOptions options);

  // Of append() and truncate(): with what a file of that size is to have next (next_content.h).
  Task<Result<TransferReport>> rewrite(std::string path, std::function<Result<Next>(uint64_t)> next,
                                       TransferOptions options);
  Task<Result<TransferReport>> change_end(std::string path, InodeInfo old, Next next,
                                          UnderLocks under, TransferOptions options);
  Task<Result<std::string>> read_version(std::string path, uint64_t version, ByteRange range);

  // The ticket to show from now on, and to renew (session_ticket.cc).
  void take_ticket(std::string ticket);
  Task<void> renew_ticket(Duration lasts);
  // Whoever asks storage nodes for more than blocks has a pass first, and keeps one.
  Task<Result<void>> take_pass();
  Task<void> renew_pass(Duration lasts);

  void hear(const Event& event);
  // Client::follow() of any query for events (events.cc).
  template <Request Query>
  Task<Result<void>> follow(Query query, std::function<bool(const ReadEventsReply&)> heard);
  // Keeps `opened` true for as long as the client lives.
  Task<void> hear_changes();
  // Returns when there may be events after `since`.
  Task<void> await_event(LogIndex since);

  Client& client;
  Bus& bus;
  ClientSettings settings;
  Calls calls;
  ClusterName cluster_name{bus, calls};
  JoinedPacks joined_packs{[this] { return workbench(); }};
  ChangeJoiner joiner{bus, calls, settings.joins_changes,
                      std::bind_front(&JoinedPacks::pack, &joined_packs)};
  std::unique_ptr<OpenedFiles> opened;  // null: every open asks
  PartBuffers buffers;
  std::vector<std::function<void(const Event&)>> listeners;
  LogIndex event_published = 0;  // the highest of the log that was heard of
  Signal event_news;             // it grew, or it is time to look whether a publication was lost
  SparePlan spare_plan{calls, bus, settings.random_bytes};
  Locks locks;
  ClientPacks packs{bus, calls, settings.writes_packs, settings.deadline};
  bool is_administrator = true;
  Bus::TimerId ticket_timer = 0;
  std::string pass;
  Bus::TimerId pass_timer = 0;
  TaskScope scope;  // last: its flows use all of the above
};

}  // namespace dfs
