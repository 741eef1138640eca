#include "cli/commands/files/copy_teller.h"

namespace dfs::cli {

namespace {

void tell_copy(Context& context, const trees::Step& step, bool dry_run) {
  const bool link = step.action == trees::Step::Action::link;
  const bool attributes = step.action == trees::Step::Action::change;
  if (!context.json()) {
    if (attributes) {
      return context.print((dry_run ? "would set the attributes of " : "set the attributes of ") +
                           Context::shown(step.to));
    }
    if (link && !dry_run) return;
    return context.print((dry_run ? "would copy " : "copied ") + Context::shown(step.from) +
                         (step.from == step.to ? "" : " to " + Context::shown(step.to)));
  }
  JsonLine line;
  line.add("command", context.command).add("path", step.from).add("to", step.to);
  if (attributes) line.add("only_attributes", true);
  if (dry_run) {
    line.add("dry_run", true);
  } else if (link) {
    line.add("target", step.target);
  } else if (!attributes) {
    line.add("bytes", step.report.bytes).add("version", step.report.info.version);
    line.add("created", step.created).raw("receipt", to_json(step.report.receipt));
  }
  context.print(line.str());
}

}  // namespace

void tell_copies(Context& context, Relay& relay, bool dry_run) {
  if (!dry_run && !context.json() && !context.verbose) return;
  relay.did = [&context, dry_run](const trees::Step& step) { tell_copy(context, step, dry_run); };
}

std::string counts_text(const trees::Counts& counts) {
  std::string text =
      counted(counts.files + counts.links, "file") + ", " + human_bytes(counts.bytes);
  if (counts.same != 0) text += ", " + counted(counts.same, "file") + " had the content already";
  if (counts.changed != 0) text += ", " + std::to_string(counts.changed) + " got other attributes";
  if (counts.failed != 0) text += ", " + std::to_string(counts.failed) + " failed";
  return text;
}

}  // namespace dfs::cli
