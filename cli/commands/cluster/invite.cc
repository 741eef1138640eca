// cluster invite

#include "actors/client/invite.h"

#include "cli/commands.h"
#include "cli/views/tokens_view.h"
#include "messages/crypto/join_token.h"

namespace dfs::cli {

namespace {

struct InviteChoice {
  uint32_t uses = 1;
  std::string expires = "1h";
  bool no_head = false;
};

int invite(Context& context, const InviteChoice& choice) {
  const bool endless = choice.expires == kNeverWord;
  const Result<Duration> lasts = endless ? Duration() : parse_duration(choice.expires);
  if (!lasts) return context.fail("--expires", lasts.error());
  const auto made = context.session().run<MadeInvitation>([&](Client& client) {
    return invite_machines(client, {choice.uses, *lasts, !choice.no_head, endless});
  });
  if (!made) return context.fail("", made.error());
  const std::string text = invitation_text(made->invitation);
  const std::string id = hash_of_token(made->invitation.token).substr(0, kTokenIdBytes);
  if (context.json()) {
    JsonLine line;
    line.add("command", context.command).add("invitation", text).add("uses", choice.uses);
    line.add("allows_head", !choice.no_head).add("expires_ms", made->expires_ms).add("id", id);
    context.print(
        line.add("fingerprint", fingerprint_of(made->invitation.cluster_keys.front())).str());
    return context.status();
  }
  context.print(text);
  const std::string end = endless ? "dfsctl token remove " + id : human_time(made->expires_ms);
  context.say("for " + counted(choice.uses, "machine") + ", until " + end +
              "; keep it secret. On the new machine: dfsd server --data DIR --join INVITATION");
  return context.status();
}

void declare_invite_command(Command cluster) {
  Command command =
      cluster.add("invite", "make an invitation for a new server",
                  {"dfsctl cluster invite", "dfsctl cluster invite --uses 4 --no-head"});
  InviteChoice& choice = command.runs(invite);
  command.option("--uses", choice.uses, "how many machines it lets in; default 1").whole_number(1);
  command.option("--expires", choice.expires, "how long it lasts, or never; default 1h");
  command.flag("--no-head", choice.no_head, "the machines never get the keys of the heads");
}
const Registration kInviteCommand("cluster", declare_invite_command);

}  // namespace

}  // namespace dfs::cli
