#include "broker/runtime/zap.h"

#include <sys/eventfd.h>
#include <unistd.h>

#include <atomic>
#include <chrono>
#include <deque>
#include <thread>
#include <utility>
#include <vector>
#include <zmq.hpp>

#include "broker/bus.h"
#include "broker/log.h"
#include "broker/refusals.h"
#include "broker/runtime/sockets.h"
#include "messages/encoding/hex.h"

namespace dfs {

namespace {

constexpr const char* kEndpoint = "inproc://zeromq.zap.01";
constexpr int kQuestionsMax = 1000;
constexpr size_t kCurveKeyBytes = 32;
// The question about an unknown node stays open for as long as its handshake may take.
constexpr Duration kHoldMax = std::chrono::seconds(5);
constexpr long kLookAgainMs = 20;

// The frames of a question, as a ROUTER receives them.
enum : size_t {
  kAsker,
  kDelimiter,
  kVersion,
  kRequest,
  kDomain,
  kAddress,
  kRoutingId,
  kMechanism,
  kKey,
  kFrames
};

struct ZapQuestion {
  std::vector<std::string> frames;
  Instant asked;

  std::string frame(size_t number) const { return number < frames.size() ? frames[number] : ""; }
  // Empty if the peer has proved no key.
  std::string key() const {
    const bool sound = frames.size() == kFrames && frames[kMechanism] == "CURVE" &&
                       frames[kKey].size() == kCurveKeyBytes;
    return sound ? to_hex(frames[kKey]) : std::string();
  }
};

}  // namespace

struct ZapHandler::State {
  State(zmq::context_t& context, std::shared_ptr<const KnownKeys> k)
      : known(std::move(k)),
        socket(make_socket(context, zmq::socket_type::router, kQuestionsMax)),
        stop_fd(eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC)) {
    DFS_ASSERT(stop_fd >= 0);
    socket.set(zmq::sockopt::router_mandatory, 0);  // a connection may end before its answer
  }
  ~State() { ::close(stop_fd); }

  void run();
  bool take_one();
  void judge(ZapQuestion question);
  void judge_held();
  bool is_admitted(const ZapQuestion& question) const;
  void answer(const ZapQuestion& question, bool good);
  void complain(const ZapQuestion& question);

  const std::shared_ptr<const KnownKeys> known;
  zmq::socket_t socket;
  int stop_fd;
  Result<void> ready;
  std::deque<ZapQuestion> held;
  std::atomic<uint64_t> admitted = 0;
  std::atomic<uint64_t> refused = 0;
  std::chrono::steady_clock::time_point complained;
  uint64_t untold = 0;  // refusals since that
  std::thread thread;
};

// False when nothing was asked.
bool ZapHandler::State::take_one() {
  ZapQuestion question{{}, steady_now()};
  zmq::message_t frame;
  if (!socket.recv(frame, zmq::recv_flags::dontwait)) return false;
  while (true) {
    question.frames.emplace_back(frame.data<char>(), frame.size());
    if (!frame.more()) break;
    (void)socket.recv(frame, zmq::recv_flags::none);
  }
  judge(std::move(question));
  return true;
}

bool ZapHandler::State::is_admitted(const ZapQuestion& question) const {
  const std::string key = question.key();
  return !key.empty() && admits(question.frame(kDomain), known->name_of(key));
}

// A head learns the keys of nodes a moment after its start. A refused node would try again only
// after the time for a handshake. If all heads restarted within that time, none would hear it.
void ZapHandler::State::judge(ZapQuestion question) {
  if (is_admitted(question)) return answer(question, true);
  ++refused;
  const std::string key = question.key();
  if (key.empty() || question.frame(kDomain) != name_of(Audience::nodes)) {
    ++process_refusals().connections;
    return answer(question, false);
  }
  process_refusals().unknown_connection(key);
  if (held.size() >= kQuestionsMax) return answer(question, false);
  held.push_back(std::move(question));
}

void ZapHandler::State::judge_held() {
  const Instant now = steady_now();
  std::erase_if(held, [&](const ZapQuestion& question) {
    const bool good = is_admitted(question);
    if (!good && now - question.asked < kHoldMax) return false;
    answer(question, good);
    return true;
  });
}

// 300 makes the other side try again later, 400 would make it give up for good.
void ZapHandler::State::answer(const ZapQuestion& question, bool good) {
  if (good) {
    ++admitted;
  } else {
    complain(question);
  }
  const std::string answers[] = {question.frame(kAsker),
                                 "",
                                 "1.0",
                                 question.frame(kRequest),
                                 good ? "200" : "300",
                                 good ? "" : "not admitted",
                                 question.key()};
  for (const std::string& part : answers) {
    socket.send(zmq::buffer(part), zmq::send_flags::sndmore);
  }
  socket.send(zmq::message_t(), zmq::send_flags::none);  // no metadata
}

void ZapHandler::State::complain(const ZapQuestion& question) {
  ++untold;
  const auto now = std::chrono::steady_clock::now();
  if (complained.time_since_epoch().count() != 0 && now - complained < kComplaintPeriod) return;
  complained = now;
  log_event(Level::warn, "broker", "connection refused",
            {{"from", question.frame(kAddress)},
             {"peer", known->name_of(question.key())},
             {"port_for", question.frame(kDomain)},
             {"count", std::exchange(untold, 0)}});
}

void ZapHandler::State::run() {
  zmq_pollitem_t items[] = {{nullptr, stop_fd, ZMQ_POLLIN, 0}, {socket.handle(), 0, ZMQ_POLLIN, 0}};
  while (items[0].revents == 0) {
    if (zmq_poll(items, 2, held.empty() ? -1 : kLookAgainMs) < 0) continue;
    while (items[1].revents != 0 && take_one()) {
    }
    judge_held();
  }
  socket.close();
}

ZapHandler::ZapHandler(zmq::context_t& context, std::shared_ptr<const KnownKeys> known)
    : state_(std::make_unique<State>(context, std::move(known))) {
  state_->ready = bind_socket(state_->socket, kEndpoint);
  if (state_->ready) state_->thread = std::thread([state = state_.get()] { state->run(); });
}

ZapHandler::~ZapHandler() {
  if (!state_->thread.joinable()) return;
  const uint64_t one = 1;
  (void)!write(state_->stop_fd, &one, sizeof one);
  state_->thread.join();
}

const Result<void>& ZapHandler::ready() const {
  return state_->ready;
}
uint64_t ZapHandler::admitted() const {
  return state_->admitted;
}
uint64_t ZapHandler::refused() const {
  return state_->refused;
}

}  // namespace dfs
