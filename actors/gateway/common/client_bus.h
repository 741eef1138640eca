// A bus of its own for each of several clients in one actor: the same sockets, and an address each,
// by which the answers find the one that asked.
#pragma once

#include <string>
#include <utility>

#include "broker/bus.h"

namespace dfs::gateway {

class ClientBus : public Bus {
 public:
  ClientBus(Bus& bus, std::string address) : bus_(bus), address_(std::move(address)) {}

  // The audit names this IP address for the requests from now on. Several clients may share a
  // session, so each says it just before it asks.
  void speak_for(const std::string& source) { client_.assign(source, 0, source.find('%')); }

  const std::string& address() const override { return address_; }
  void set_address(std::string address) override { address_ = std::move(address); }
  Result<void> send(const Link& link, Envelope envelope) override {
    if (envelope.header.from.empty()) envelope.header.from = address_;
    envelope.header.client = client_;
    return bus_.send(link, std::move(envelope));
  }
  void publish(std::string topic, Envelope envelope) override {
    if (envelope.header.from.empty()) envelope.header.from = address_;
    bus_.publish(std::move(topic), std::move(envelope));
  }

  Instant now() const override { return bus_.now(); }
  int64_t wall_ms() const override { return bus_.wall_ms(); }
  uint64_t random() override { return bus_.random(); }
  TimerId after(Duration delay, std::function<void()> fire) override {
    return bus_.after(delay, std::move(fire));
  }
  void cancel(TimerId timer) override { bus_.cancel(timer); }
  const std::vector<Link>& brokers() const override { return bus_.brokers(); }
  Line line(const Link& link) override { return bus_.line(link); }
  void add_broker(const Link& broker) override { bus_.add_broker(broker); }
  const std::string& endpoint() const override { return bus_.endpoint(); }
  void subscribe(std::string prefix) override { bus_.subscribe(std::move(prefix)); }
  Result<void> run(std::function<void()> work, std::function<void()> done) override {
    return bus_.run(std::move(work), std::move(done));
  }
  void log(Level level, std::string_view event, std::initializer_list<LogField> fields) override {
    bus_.log(level, event, fields);
  }

 private:
  Bus& bus_;
  std::string address_;
  std::string client_;
};

}  // namespace dfs::gateway
