// SPDX-License-Identifier: Apache-2.0
#include "sim/world/network/datagrams.hpp"

#include "sim/world/recording/recorder.hpp"

#include "raft/base/crc32c.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>

namespace atomix::sim {

class datagram_network::bound_port final : public net::datagram_port {
 public:
  bound_port(endpoint& owner, net::address bound, endpoint::receiver on_datagram)
      : owner_(owner), local_(std::move(bound)), on_datagram_(std::move(on_datagram)) {
    owner_.network_.ports_[where()] = this;
  }
  ~bound_port() override { owner_.network_.ports_.erase(where()); }

  [[nodiscard]] const net::address& local() const override { return local_; }
  void send(const net::address& to, std::string_view bytes) override {
    datagram_network& network = owner_.network_;
    if (!owner_.is_detached_
        && !network.is_private(local_, owner_.host_, network.host_at(owner_.host_, to)))
      network.send(where(), to, bytes);
  }

  [[nodiscard]] process_id process() const { return owner_.process_; }
  void receive(const net::address& from, std::string bytes) const {
    on_datagram_(from, std::move(bytes));
  }

 private:
  [[nodiscard]] place where() const { return {owner_.host_, local_.port}; }

  endpoint& owner_;
  net::address local_;
  endpoint::receiver on_datagram_;
};

absl::StatusOr<std::unique_ptr<net::datagram_port>> datagram_network::endpoint::bind(
    const net::address& local, receiver on_datagram) {
  constexpr std::uint16_t first_free_port = 40'000;
  if (absl::Status own = network_.links_.check_local(host_, local); !own.ok()) return own;
  net::address bound = local;
  if (bound.port == 0) {
    bound.port = network_.next_port_++;
    network_.next_port_ = std::max(network_.next_port_, first_free_port);
  }
  if (network_.ports_.contains({host_, bound.port}))
    return absl::AlreadyExistsError("Somebody receives on " + bound.to_string() + " already.");
  return std::make_unique<bound_port>(*this, std::move(bound), std::move(on_datagram));
}

host_id datagram_network::host_at(host_id from, const net::address& remote) const {
  const host_id named = links_.find(remote.host);
  if (named != links_.hosts() || (!is_loopback(remote) && !is_wildcard(remote))) return named;
  if (links_.is_apart(from) || ports_.contains({from, remote.port})) return from;
  for (const auto& [at, port] : ports_)
    if (at.second == remote.port && !links_.is_apart(at.first)) return at.first;
  return from;
}

// The hosts that are not apart count as one machine, as in a real run.
bool datagram_network::is_private(const net::address& bound, host_id one, host_id other) const {
  return is_loopback(bound) && one != other && other != links_.hosts()
         && (links_.is_apart(one) || links_.is_apart(other));
}

void datagram_network::send(place from, const net::address& remote, std::string_view bytes) {
  constexpr std::uint64_t all_ppm = 1'000'000;
  const place to{host_at(from.first, remote), remote.port};
  if (to.first == links_.hosts()) return;
  link_counts& counts = links_.counts(from.first, to.first);
  const auto drop = [&](message_fate fate) {
    record_fate(world_, draw(from, to, world_.now(), bytes), fate);
  };
  if (!links_.passes(from.first, to.first)) {
    ++counts.swallowed;
    return drop(message_fate::swallowed);
  }
  ++counts.carried;
  const link_quality& quality = links_.quality(from.first, to.first);
  prng rng = links_.noise(from.first, to.first);
  const auto is_harmed = [&](std::uint32_t ppm) {
    const bool is_hit = rng.chance(ppm, all_ppm);
    counts.harmed += is_hit ? 1 : 0;
    return is_hit;
  };
  sim_duration delay = links_.delay(from.first, to.first, rng);
  // UDP's checksum drops it.
  if (is_harmed(quality.corrupt_ppm)) return drop(message_fate::corrupted);
  if (is_harmed(quality.lost_ppm)) return drop(message_fate::lost);
  if (is_harmed(quality.reordered_ppm)) delay <<= rng.between(1, 6);
  post(from, to, delay, bytes, message_fate::arrived);
  if (is_harmed(quality.repeated_ppm))
    post(from, to, delay << rng.between(1, 8), bytes, message_fate::repeated);
}

void datagram_network::post(
    place from, place to, sim_duration delay, std::string_view bytes, message_fate fate) {
  constexpr sim_duration longest_delay = 5 * second;
  const sim_time at = world_.now_for_actor() + std::min(delay, longest_delay);
  const std::uint64_t arrow = draw(from, to, at, bytes);
  const auto found = ports_.find(to);
  // A paused process reads the datagram later. If the port is closed, a process may open it
  // meanwhile.
  const process_id reader = found == ports_.end() ? process_id{} : found->second->process();
  world_.at(at, reader, [this, from, to, content = std::string{bytes}, arrow, fate]() mutable {
    if (!ports_.contains(to) || is_private(ports_.at(to)->local(), from.first, to.first)) return;
    record_fate(world_, arrow, fate);
    arrive(from, to, std::move(content));
  });
}

void datagram_network::arrive(place from, place to, std::string bytes) {
  const bound_port& port = *ports_.at(to);
  const net::address sender{links_.name_of(from.first), from.second};
  world_.note(trace_kind::frames, port.process(), crc32c(bytes), [&] {
    return absl::StrCat("a datagram of ", bytes.size(), " bytes from ", sender.host);
  });
  port.receive(sender, std::move(bytes));
}

std::uint64_t datagram_network::draw(place from, place to, sim_time at, std::string_view bytes) {
  recorder* const record = world_.recording();
  return record == nullptr ? 0 : record->sent_datagram(from.first, to.first, at, bytes);
}

}  // namespace atomix::sim
