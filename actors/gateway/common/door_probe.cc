#include "actors/gateway/common/door_probe.h"

#include <algorithm>
#include <memory>

#include "messages/crypto/hashes.h"
#include "messages/encoding/hex.h"
#include "messages/secure_random.h"

namespace dfs::gateway {

namespace {

// The disk is full, slow or hanging. The node reports that by itself.
constexpr int kProbeExcused = 204;

// Empty: the door has passed.
std::string fault_of_knock(const Result<KnockAnswer>& answer, const std::string& sent) {
  if (!answer) return answer.error().text;
  if (answer->status == kProbeExcused) return {};
  if (answer->status == 502) return "stores nothing: " + answer->body;
  if (answer->status != 200) return "answers with the status " + std::to_string(answer->status);
  return answer->body == sent ? "" : "gives back other bytes than it got";
}

}  // namespace

DoorProbe::DoorProbe(Bus& bus, Calls& calls, Duration period, Doors doors, Target target,
                     Knock knock)
    : bus_(bus),
      calls_(calls),
      doors_(std::move(doors)),
      target_(std::move(target)),
      knock_(std::move(knock)) {
  if (period != Duration::zero()) scope_.spawn(keep_probing(period));
}

bool DoorProbe::has_sent(const HttpRequest& request) const {
  return !token_.empty() && same_secret(request.header(kKnockHeader), token_);
}

Task<HttpResponse> DoorProbe::answer(std::shared_ptr<HttpRequest> request) {
  const ProbeTarget target = target_();
  ProbeDisk probe{target.secret};
  probe.bytes.bytes = DFS_AWAIT(request->body->read(kProbeBytesMax));
  if (target.endpoint.empty()) co_return HttpResponse{kProbeExcused};
  CallOptions options;
  options.deadline = kNodeAnswers;
  const Result<Answer<ProbeDisk>> read =
      DFS_AWAIT(calls_.call(target.endpoint, target.address, probe, options));
  if (read) co_return HttpResponse{200, {}, read->message.bytes.bytes};
  if (read.code() == Code::busy || read.code() == Code::no_space)
    co_return HttpResponse{kProbeExcused};
  co_return HttpResponse{502, {}, read.error().text};
}

Task<void> DoorProbe::keep_probing(Duration period) {
  bool has_failed = false;
  while (true) {
    DFS_AWAIT(sleep(bus_, has_failed ? std::min(period, kAgainAfter) : period));
    token_ = to_hex(secure_random(16));
    const auto why = std::make_shared<std::string>();
    const std::function<void()> work = [why, token = token_, doors = doors_(), knock = knock_] {
      for (const OwnDoor& door : doors) {
        const std::string bytes = secure_random(kProbeBytesMax);
        const std::string fault = fault_of_knock(knock(door, token, bytes), bytes);
        if (fault.empty()) continue;
        *why = "its door " + door.address + " " + fault;
        return;
      }
    };
    const Result<void> ran = DFS_AWAIT(run(bus_, work));
    token_.clear();
    if (!ran) continue;
    if (has_failed && failure_.empty() && !why->empty())
      bus_.log(Level::error, "a door fails its probe", {{"why", *why}});
    if (has_failed) failure_ = *why;
    has_failed = !why->empty();
  }
}

}  // namespace dfs::gateway
