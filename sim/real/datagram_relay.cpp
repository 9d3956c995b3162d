// SPDX-License-Identifier: Apache-2.0
#include "sim/real/datagram_relay.hpp"

#include "sim/real/datagram_label.hpp"

#include "net/udp.hpp"

#include <asio/steady_timer.hpp>

#include <utility>

namespace atomix::sim::real {

datagram_relay::datagram_relay(network_paths& paths, const run_addresses& addresses)
    : paths_(paths), addresses_(addresses), udp_(net::make_udp_transport(paths.loop)) {}

absl::Status datagram_relay::open() {
  auto bound = udp_->bind(addresses_.relay(), std::bind_front(&datagram_relay::on_packet, this));
  if (!bound.ok()) return bound.status();
  port_ = *std::move(bound);
  return absl::OkStatus();
}

void datagram_relay::on_packet(const net::address& sender, std::string bytes) {
  const std::optional<host_id> from = addresses_.host_numbered(sender.host);
  auto label = datagram_label::take(bytes, addresses_.hosts());
  if (!from || !label) return;
  const host_port to = label->place();
  label->set_place({*from, sender.port});
  paths_.counts.bytes += bytes.size();
  pass(paths_.path(*from, to.host), addresses_.number_of(to), label->before(bytes));
}

// UDP's checksum turns a flipped bit into a loss.
void datagram_relay::pass(network_path& path, const net::address& to, const std::string& packet) {
  if (path.blocks != 0) {
    ++path.effects.cut;
    return;
  }
  const auto is_harmed = [&](std::uint32_t per_thousand) {
    const bool is_hit = paths_.rng.chance(per_thousand, 1'000);
    path.effects.harmed += is_hit ? 1 : 0;
    return is_hit;
  };
  const auto later = [&] {
    return path.harm.delay + std::chrono::milliseconds{paths_.rng.between(1, 50)};
  };
  const link_harm& harm = path.harm;
  if (is_harmed(harm.flipped_per_thousand) || is_harmed(harm.unreliable_per_thousand)) return;
  if (harm.delay.count() != 0) ++path.effects.harmed;
  send_after(is_harmed(harm.unreliable_per_thousand) ? later() : harm.delay, to, packet);
  if (is_harmed(harm.unreliable_per_thousand)) send_after(later(), to, packet);
}

void datagram_relay::send_after(
    std::chrono::milliseconds delay, const net::address& to, std::string packet) {
  constexpr std::size_t delayed_bytes_max = 64U << 20U;
  if (delay.count() == 0) return port_->send(to, packet);
  if (delayed_bytes_ > delayed_bytes_max) return;
  delayed_bytes_ += packet.size();
  const auto timer = std::make_shared<asio::steady_timer>(paths_.loop, delay);
  timer->async_wait([this, timer, to, kept = std::move(packet)](const std::error_code&) {
    delayed_bytes_ -= kept.size();
    port_->send(to, kept);
  });
}

}  // namespace atomix::sim::real
