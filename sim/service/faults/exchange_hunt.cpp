// SPDX-License-Identifier: Apache-2.0
#include "sim/service/faults/exchange_hunt.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>

namespace atomix::sim {
namespace {

constexpr sim_duration longest_restart = 600 * millisecond;

}  // namespace

void exchange_hunt::begin(const fault& f) {
  fault_ = f;
  rng_ = prng{(f.target << 40U) ^ (f.group << 16U) ^ f.detail};
  next_strike_ = world_.now();
  last_strike_ = world_.now() + f.duration - std::min(f.duration, longest_restart);
  strikes_ = {};
}

/// Frequent exchanges would leave no turn to the rare ones, and each restart causes hellos.
bool exchange_hunt::wants(exchange kind) {
  unsigned& strikes = strikes_.at(static_cast<std::size_t>(kind));
  if (strikes == (is_frequent(kind) || kind == exchange::hello ? 1 : 2)) return false;
  std::uint64_t one_in = is_frequent(kind) || kind == exchange::hello ? 6 : 2;
  if (kind == exchange::append || kind == exchange::heartbeat) one_in = 1'000;
  if (!rng_.chance(1, one_in)) return false;
  ++strikes;
  return true;
}

void exchange_hunt::on_frame(const arriving_frame& frame) {
  if (world_.now() >= last_strike_ || world_.now() < next_strike_ || actions_.is_healed()) return;
  const std::size_t asker = frame.from;
  const std::size_t answerer = frame.to;
  if (std::max(asker, answerer) >= cluster_.replicas() || asker == answerer) return;
  if (!cluster_.host_of(asker).runs(frame.sender)) return;
  const auto kind = exchange_begun_by(frame.content);
  if (!kind || !wants(*kind)) return;
  next_strike_ = world_.now() + rng_.between(100, 1'000) * millisecond;
  const bool is_transfer = *kind == exchange::newest_snapshot || *kind == exchange::snapshot_part;
  if (is_transfer && rng_.chance(1, 2)) return prolong_transfer(asker, answerer);
  if (rng_.chance(1, 3))
    return restart(*kind, ".answerer", answerer, rng_.between(1, 400) * millisecond);
  hold_up_answer(asker, answerer);
  restart(*kind, ".asker", asker, millisecond);
}

/// Restarts the replica a few actor steps later, so that the work on the request may have begun.
void exchange_hunt::restart(
    exchange kind, const char* side, std::size_t replica, sim_duration down) {
  ++restarts_[absl::StrCat(std::string{to_string(kind)}, side)];
  fault one = fault_.with_duration(down);
  one.detail = 2 * rng_.between(1, 4) + 1;
  actions_.crash(one, replica, rng_.chance(1, 2) ? ending::killed : ending::power_loss);
}

/// An answer waits for the disk, or for other members. With both slow, it reaches the next process
/// of the asker, which has not asked for it.
void exchange_hunt::hold_up_answer(std::size_t asker, std::size_t answerer) {
  const sim_duration delay = rng_.between(80, 300) * millisecond;
  host_pairs to_others;
  for (std::size_t other = 0; other < cluster_.replicas(); ++other)
    if (other != asker && other != answerer) to_others.emplace_back(answerer, other);
  link_quality slow = network_.paths().normal();
  slow.base = delay;
  if (!to_others.empty()) actions_.change_links(fault_.with_duration(delay), to_others, slow);
  actions_.slow_disks(fault_.with_duration(delay), {answerer}, rng_.between(100, 1'000));
}

/// The requests for parts trickle in. So a small snapshot is under way for as long as a large one
/// is in production, and the sender takes further snapshots meanwhile.
void exchange_hunt::prolong_transfer(std::size_t asker, std::size_t answerer) {
  const sim_duration lasts = std::min(5 * second, last_strike_ - world_.now());
  next_strike_ += lasts;
  link_quality thin = network_.paths().normal();
  thin.bytes_per_second = rng_.between(50, 400);
  thin.thin_until = world_.now() + lasts;
  actions_.change_links(fault_.with_duration(lasts), {{asker, answerer}}, thin);
}

}  // namespace atomix::sim
