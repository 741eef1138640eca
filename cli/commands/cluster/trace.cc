// trace
#include <set>

#include "broker/runtime/trace_notes.h"
#include "cli/command_line.h"
#include "cli/commands.h"
#include "cli/views/trace_view.h"
#include "messages/secure_random.h"

namespace dfs::cli {

namespace {

constexpr size_t kAskedMax = 64;  // actors
constexpr Duration kNotesMax = std::chrono::seconds(1);

// Asks everybody who was asked for something what they noted, and whom they asked in turn.
Task<Result<std::vector<Span>>> notes_of_others(Client* client, uint64_t trace,
                                                std::vector<Span> known) {
  std::vector<Span> others;
  std::set<std::pair<std::string, std::string>> reached;
  for (size_t i = 0; i < known.size() && reached.size() < kAskedMax; ++i) {
    const Span span = known[i];
    if (!span.asked || !reached.emplace(span.link, span.to).second) continue;
    CallOptions options;
    options.deadline = kNotesMax;
    Result<Answer<ReadTrace>> answer = DFS_AWAIT(
        client->calls().call<ReadTrace>(span.link, span.to, ReadTrace{trace}, std::move(options)));
    if (!answer) continue;  // what is not known is left out
    for (Span& noted : answer->message.spans) {
      known.push_back(noted);
      others.push_back(std::move(noted));
    }
  }
  co_return std::move(others);
}

void show(Context& context, uint64_t trace, const std::vector<Span>& own,
          const std::vector<Span>& others) {
  if (context.json()) {
    for (const auto* spans : {&own, &others}) {
      for (const Span& span : *spans) context.say(to_json(span));
    }
    return;
  }
  context.say("trace " + trace_text(trace));
  for (const std::string& line : trace_lines(own, others)) context.say(line);
}

int trace(Context& context, const std::vector<std::string> words) {
  CommandLine line(context);
  if (const auto over = line.read(words)) return *over;
  if (!context.run) return misuse(context, "the command is incomplete");
  TraceNotes& notes = TraceNotes::of_process();
  SecureNumbers random;
  const uint64_t trace = noted_trace(random.next());
  notes.follow(trace);
  const int status = context.perform();
  std::vector<Span> own = notes.read(trace).spans;
  if (!own.empty() && !context.interrupted()) {
    auto others = context.session().run<std::vector<Span>>(
        [&](Client& client) { return notes_of_others(&client, trace, own); });
    // Answers that nobody waited for have come meanwhile.
    own = notes.read(trace).spans;
    std::erase_if(
        own, [](const Span& span) { return span.type == static_cast<uint16_t>(ReadTrace::kType); });
    show(context, trace, own, others ? *others : std::vector<Span>());
  }
  notes.follow(0);
  return status;
}

void declare_trace_command(Command dfsctl) {
  Command command = dfsctl.add("trace", "run a command of dfsctl and show where its time went",
                               {"dfsctl trace cat /notes", "dfsctl trace -- ls -l /films"});
  command.option("COMMAND", command.runs(trace), "the command; after -- when it has options")
      .at_least(1);
  command.notes(
      "Its messages are printed on stderr when it has ended: when each was sent, how long the "
      "answer\n"
      "took, and what of that was the way, waiting for a disk, and the disk.");
}
const Registration kTraceCommand(Section::events, {"trace"}, declare_trace_command);

}  // namespace

}  // namespace dfs::cli
