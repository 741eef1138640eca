// head list|add|remove|transfer
#include <algorithm>

#include "cli/commands.h"
#include "cli/machine_option.h"
#include "cli/parsing/endpoints.h"

namespace dfs::cli {

Result<HeadsView> look_at_heads(Context& context, Duration deadline) {
  HeadsView view;
  auto list =
      context.session().run<HeadList>([&](Client& client) { return client.heads(true, deadline); });
  if (!list) return std::move(list).error();
  view.list = std::move(*list);
  auto answers = context.session().run<std::vector<HeadList>>(
      [&](Client& client) { return client.ask_heads(view.list.heads, deadline); });
  if (!answers) return std::move(answers).error();
  view.answers = std::move(*answers);
  view.asked = true;
  return view;
}

namespace {

Result<HeadList> ask_list(Context& context) {
  return context.session().run<HeadList>([](Client& client) { return client.heads(); });
}

std::string numbers_of(const HeadList& list) {
  std::string out;
  for (const HeadStatus& head : list.heads) {
    out += (out.empty() ? "" : ", ") + std::to_string(head.head);
  }
  return out;
}

bool has(const HeadList& list, MemberId head) {
  return std::any_of(list.heads.begin(), list.heads.end(),
                     [head](const HeadStatus& status) { return status.head == head; });
}

Error no_such_head(const HeadList& list, MemberId head) {
  return Error{Code::not_found,
               "there is no head " + std::to_string(head) + "; the heads are " + numbers_of(list)};
}

int list_heads(Context& context) {
  auto heads = ask_list(context);
  if (!heads) return context.fail("", heads.error());
  if (context.json()) {
    context.print(to_json(*heads));
    return context.status();
  }
  context.print(counted(heads->heads.size(), "head") + ", " + leader_text(*heads));
  std::string table = "\n" + heads_table({*heads, {}, false, machines_if_known(context)});
  table.pop_back();
  context.print(table);
  return context.status();
}

struct AddOptions {
  std::string broker;
  std::string raft;
};

int add_head(Context& context, const AddOptions& options) {
  const std::string raft = options.raft.empty() ? raft_endpoint_of(options.broker) : options.raft;
  for (const std::string& endpoint : {options.broker, raft}) {
    if (parse_endpoint(endpoint).port > 0) continue;
    const std::string named = endpoint.empty() ? options.broker : endpoint;
    return context.fail("", Error{Code::usage, named + " is not tcp://HOST:PORT"});
  }
  auto added = context.session().run<AddHeadReply>(
      [&](Client& client) { return client.add_head(raft, options.broker); });
  if (!added) return context.fail("", added.error());
  if (context.json()) {
    JsonLine line;
    line.add("command", context.command).add("head", added->head).add("cluster", added->cluster);
    context.print(line.add("broker", options.broker).add("endpoint", raft).str());
  } else {
    context.print("head " + std::to_string(added->head) + " is expected at " + options.broker +
                  "; start it there: dfsd head --data DIR --listen " + options.broker + " --join " +
                  context.options.brokers.front());
  }
  return context.status();
}

int remove_head(Context& context, MemberId head) {
  auto before = ask_list(context);
  if (!before) return context.fail("", before.error());
  if (!has(*before, head)) return context.fail("", no_such_head(*before, head));
  auto removed = context.session().run<RemoveHeadReply>(
      [&](Client& client) { return client.remove_head(head); });
  // It was there a moment ago: an earlier attempt of this very request did it.
  if (!removed && removed.code() != Code::not_found) return context.fail("", removed.error());
  if (context.json()) {
    JsonLine line;
    context.print(line.add("command", context.command).add("head", head).str());
  } else {
    context.print(
        "head " + std::to_string(head) +
        " is no longer part of the cluster; stop its dfsd head, its data is of no use now. "
        "A server goes on by itself, and becomes no head for ten minutes");
  }
  return context.status();
}

int transfer_lead(Context& context, MemberId to) {
  if (to != 0) {
    auto before = ask_list(context);
    if (!before) return context.fail("", before.error());
    if (!has(*before, to)) return context.fail("", no_such_head(*before, to));
  }
  auto moved = context.session().run<TransferLeadReply>(
      [&](Client& client) { return client.transfer_lead(to); });
  if (!moved) return context.fail("", moved.error());
  if (context.json()) {
    JsonLine line;
    context.print(line.add("command", context.command).add("leader", moved->leader).str());
  } else {
    context.print("head " + std::to_string(moved->leader) + " leads");
  }
  return context.status();
}

void declare_head_commands(Command head) {
  head.add("list", "the heads, who leads, and how far each is", {"dfsctl head list"})
      .runs(list_heads);

  Command adding =
      head.add("add", "announce a head that is to come; dfsd head --join does it by itself",
               {"dfsctl head add tcp://10.0.0.4:7000"});
  AddOptions& added = adding.runs(add_head);
  adding.option("BROKER", added.broker, "tcp://HOST:PORT of its broker").required();
  adding.option("--raft", added.raft, "its --raft-listen; PORT+3 of its broker unless given");

  Command removing =
      head.add("remove", "take a head out of the cluster, dead or alive", {"dfsctl head remove 3"});
  add_head_argument(removing, removing.runs(remove_head)).required();

  Command moving = head.add("transfer", "let another head lead", {"dfsctl head transfer 2"});
  add_head_argument(moving, moving.runs(transfer_lead))
      .description("its number or its machine; the one that is furthest unless given");
}
const Registration kHeadCommands("head", declare_head_commands);

}  // namespace

}  // namespace dfs::cli
