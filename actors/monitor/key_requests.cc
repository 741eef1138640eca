#include "actors/monitor/key_requests.h"

#include <charconv>
#include <utility>

#include "messages/packs/pack_format.h"
#include "messages/reasons.h"
#include "messages/ticket.h"

namespace dfs {

using std::chrono::milliseconds;

namespace {

// Nodes ask several times meanwhile, so that each knows the new key before it is used.
constexpr int64_t kGrantKeyToldMs = 15'000;

Result<NodeId> node_of(const std::string& address) {
  NodeId node = 0;
  const char* const end = address.data() + address.size();
  const size_t slash = address.find('/') + 1;
  const auto [last, wrong] = std::from_chars(address.data() + slash, end, node);
  if (wrong == std::errc() && last == end && node != 0) return node;
  return Error{Code::denied, "only storage nodes ask this", {{"reason", reason::kRole}}};
}

Error only_heads(const char* what) {
  return Error{Code::invalid, std::string(what) + " is filled in by the head"};
}

}  // namespace

void KeyRequests::on(const Envelope& envelope, const GetNodePass&) {
  NodePass reply;
  reply.pass = grants_.make(0, BlockRight::inside, authority_.asker());
  reply.lasts_ms = static_cast<uint32_t>(head_.settings.grant_lasts / std::chrono::milliseconds(1));
  head_.service.answer_with(envelope, Result<NodePass>(std::move(reply)));
}

// The grant opens any object. It gives an administrator no more than all files do.
void KeyRequests::on(const Envelope& envelope, const OpenPack& request) {
  OpenedPack reply{grants_.make(request.object, BlockRight::read, authority_.asker()), request.key};
  if (is_in_transit(request.key)) {
    const Result<Blob> key =
        out_of_transit(head_.settings.transit_keys(), request.object, request.key);
    reply.key = key ? *key : Blob();
  } else if (request.key.bytes.size() != kKeyBytes) {
    Rows rows(head_.table);
    const Result<std::string> key =
        pool_keys_.unwrapper(rows)(object_key_purpose(request.object), request.key.bytes);
    reply.key.bytes = key ? *key : "";
  }
  head_.service.answer_with(envelope, Result<OpenedPack>(std::move(reply)));
}

void KeyRequests::on(const Envelope& envelope, const ImportPack& request) {
  ImportPack prepared = request;
  const Result<bool> changed = end_transit(head_.settings.transit_keys(), prepared.pack);
  if (!changed) return head_.service.refuse(envelope, changed.error());
  *changed ? head_.service.change_with(envelope, ImportPack::kType, encode(prepared))
           : head_.service.change(envelope);
}

// An older head would take the stored bytes for the content.
void KeyRequests::on(const Envelope& envelope, const ImportFiles& request) {
  const auto is_new = [](const FoundFile& file) {
    return file.seal.has_frames() || file.stands_for != 0;
  };
  if (head_.replica.level() >= kFencingLevel || std::ranges::none_of(request.files, is_new))
    return head_.service.change(envelope);
  head_.service.refuse(
      envelope, {Code::unavailable, "the nodes have content in frames; upgrade all heads first"});
}

void KeyRequests::on(const Envelope& envelope, const GetGrantKeys& request) {
  const auto node = node_of(envelope.header.from);
  if (!node) return head_.service.refuse(envelope, node.error());
  head_.service.read(envelope, request, [this, node = *node](Rows&, const GetGrantKeys& asked) {
    GrantKeys told = grants_.keys_for(node, asked.verify_key);
    told.transit_key.bytes = head_.settings.transit_key();
    return Result<GrantKeys>(std::move(told));
  });
}

void KeyRequests::on(const Envelope& envelope, const RotateGrantKey&) {
  AddGrantKey command;
  command.key.bytes = head_.settings.make_grant_key();
  command.from_ms = head_.replica.time_ms() + kGrantKeyToldMs;
  command.until_ms = command.from_ms + head_.settings.grant_lasts / milliseconds(1) +
                     2 * TicketJudge::kClockSkewMs;
  command.source = envelope.header.source;
  head_.service.change_with(envelope, command.kType, encode(command));
}

void KeyRequests::on(const Envelope& envelope, const SetPool& request) {
  if (request.kept.id != 0) return head_.service.refuse(envelope, only_heads("kept"));
  if (request.code.is_set() && head_.replica.level() < kCodesLevel) {
    return head_.service.refuse(
        envelope, {Code::unsupported, "a code needs newer heads; upgrade all heads first"});
  }
  if (request.names_class() && head_.replica.level() < kCodesLevel) {
    return head_.service.refuse(
        envelope, {Code::unsupported, "a class needs newer heads; upgrade all heads first"});
  }
  const bool asks_for_frames =
      request.compress == PoolSwitch::on || request.frames == PoolSwitch::on;
  if (asks_for_frames && !head_.cluster.serves_frames()) {
    return head_.service.refuse(
        envelope,
        {Code::unsupported,
         "compression and frames need a newer version; upgrade all heads and nodes first"});
  }
  if (!request.encrypted) return head_.service.change(envelope);
  SetPool with_key = request;
  with_key.kept = pool_keys_.make_pool_key();
  head_.service.change_with(envelope, SetPool::kType, encode(with_key));
}

void KeyRequests::on(const Envelope& envelope, const RotatePoolKey& request) {
  if (request.kept.id != 0) return head_.service.refuse(envelope, only_heads("kept"));
  RotatePoolKey with_key = request;
  with_key.kept = pool_keys_.make_pool_key();
  head_.service.change_with(envelope, RotatePoolKey::kType, encode(with_key));
}

void KeyRequests::on(const Envelope& envelope, const ImportGroups& request) {
  if (request.kept.id != 0) return head_.service.refuse(envelope, only_heads("kept"));
  const auto needs_key = [](const FoundGroup& found) { return found.pool.encrypted; };
  if (std::ranges::none_of(request.groups, needs_key)) return head_.service.change(envelope);
  ImportGroups with_key = request;
  with_key.kept = pool_keys_.make_pool_key();
  head_.service.change_with(envelope, ImportGroups::kType, encode(with_key));
}

// Logged first: nobody gets keys without a trace.
void KeyRequests::on(const Envelope& envelope, const ExportPoolKeys& request) {
  head_.service.propose_for(
      envelope, ExportPoolKeys::kType, envelope.body,
      [this, request](const Envelope& origin, const Result<Outcome>& outcome) {
        if (!outcome || outcome->type == Type::Error) return head_.service.answer(origin, outcome);
        Rows rows(head_.table);
        Result<PoolKeyList> list = pool_keys_.export_keys(rows, request);
        if (list) list->cluster = identity_.cluster;
        head_.service.answer_with(origin, list);
      });
}

void KeyRequests::on(const Envelope& envelope, const ImportPoolKeys& request) {
  if (!request.kept.empty()) return head_.service.refuse(envelope, only_heads("kept"));
  const Result<ImportPoolKeys> kept = pool_keys_.keep_imported(request);
  if (!kept) return head_.service.refuse(envelope, kept.error());
  head_.service.change_with(envelope, ImportPoolKeys::kType, encode(*kept));
}

}  // namespace dfs
