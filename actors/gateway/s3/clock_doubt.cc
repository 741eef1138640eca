#include "actors/gateway/s3/clock_doubt.h"

#include <cstdlib>

#include "actors/client/ask.h"
#include "actors/gateway/s3/formats/errors.h"
#include "messages/endings.h"

namespace dfs::gateway::s3 {

namespace {

constexpr Duration kHeadsTimeDeadline = std::chrono::seconds(2);
constexpr int64_t kGatewayOffMsMax = 15 * 60'000LL;  // as for the date of a request

}  // namespace

Task<Error> unless_clock_is_doubted(Client& client, Error error) {
  if (!error.cause.contains("now_ms") || error_status(error_name(error)) != 403) co_return error;
  const Result<HeadsTime> time = DFS_AWAIT(ask_within(client, GetHeadsTime(), kHeadsTimeDeadline));
  if (!time) co_return error;
  const bool off = std::abs(client.bus().wall_ms() - time->now_ms) > kGatewayOffMsMax;
  if (!time->doubted && !off) co_return error;
  const std::string why = time->doubted ? "the heads doubt their clock"
                                        : "the clock of the gateway differs from that of the heads";
  co_return fault("ServiceUnavailable", why + "; try again later (" + error.text + ")");
}

}  // namespace dfs::gateway::s3
