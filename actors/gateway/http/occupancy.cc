#include "actors/gateway/http/occupancy.h"

#include <sys/socket.h>

namespace dfs::gateway {

// The actor of a connection sees the end of its socket, and closes it.
void Occupancy::make_room(Instant now) {
  const auto table = table_.lock();
  std::list<Occupant*>& idle = table->idle;
  for (auto each = idle.rbegin(); each != idle.rend() && !(*each)->seen_idle_; ++each) {
    (*each)->seen_idle_ = now;
  }
  for (table->wanted = kDisplacedMax; table->wanted > 0 && !idle.empty(); --table->wanted) {
    Occupant& oldest = *idle.front();
    if (now - oldest.seen_idle_.value_or(now) < kIdleMax) return;
    if (oldest.socket_ >= 0) (void)::shutdown(oldest.socket_, SHUT_RDWR);
    oldest.set_idle(*table, false);
  }
}

Occupant::Occupant(std::shared_ptr<Occupancy> port, int socket)
    : port_(std::move(port)), socket_(socket) {
  const auto table = port_->table_.lock();
  place_ = table->idle.insert(table->idle.end(), this);
}

Occupant::~Occupant() {
  const auto table = port_->table_.lock();
  (is_idle_ ? table->idle : table->others).erase(place_);
  request_.reset();
}

void Occupant::set_idle(Occupancy::Table& table, bool is_idle) {
  std::list<Occupant*>& to = is_idle ? table.idle : table.others;
  to.splice(to.end(), is_idle_ ? table.idle : table.others, place_);
  is_idle_ = is_idle;
  seen_idle_.reset();
}

void Occupant::move_to(int socket) {
  const auto table = port_->table_.lock();
  socket_ = socket;
}

bool Occupant::begin_request(const std::string& party) {
  const auto table = port_->table_.lock();
  if (!request_) request_ = table->requests.take(party, port_->connections_max_);
  if (request_) set_idle(*table, false);
  return request_ != nullptr;
}

void Occupant::end_request() {
  const auto table = port_->table_.lock();
  request_.reset();
  set_idle(*table, true);
}

bool Occupant::gives_way() {
  const auto table = port_->table_.lock();
  if (table->wanted == 0) return false;
  --table->wanted;
  return true;
}

}  // namespace dfs::gateway
