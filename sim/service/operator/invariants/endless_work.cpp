// SPDX-License-Identifier: Apache-2.0
#include "sim/service/operator/invariants/endless_work.hpp"

#include "actors/base/parse.hpp"
#include "sim/service/counts/conditional_checks.hpp"
#include "sim/service/damage/whole_files.hpp"

#include "net/wire.pb.h"

#include <absl/strings/substitute.h>

#include <algorithm>
#include <utility>

namespace atomix::sim {
namespace {

// Longer than the pauses between attempts that members make.
constexpr sim_duration time_of_rest = 2'500 * millisecond;
// Members also send one round of hellos after a change of the configuration.
constexpr unsigned rounds_in_window_max = 2;
constexpr sim_duration length_of_round = 50 * millisecond;
constexpr sim_duration time_to_come_to_rest = 30 * second;

bool is_of_recovery(exchange kind) {
  using enum exchange;
  return kind == hello || kind == pre_vote || kind == vote || kind == timeout_now
         || kind == log_begins;
}

// A member whose disk is too small for its sender's snapshot needs an operator.
bool has_snapshot_beyond(const disk& sender, std::uint64_t room) {
  const auto copy = sender.copy_of_media();
  return std::ranges::any_of(data_files(*copy), [&](const std::string& name) {
    return name.ends_with(".snapshot") && read_data_file(*copy, name).size() > room;
  });
}

}  // namespace

bool endless_work::is_healed_member(host_id host, process_id process) const {
  return host < context_.cluster.replicas() && context_.faults.in_core(host)
         && context_.cluster.host_of(host).runs(process);
}

void endless_work::on_frame(const arriving_frame& frame) {
  const auto kind = exchange_begun_by(frame.content);
  if (!kind || !is_of_recovery(*kind)) return;
  if (!is_healed_member(frame.from, frame.sender) || !is_healed_member(frame.to, frame.receiver))
    return;
  if (*kind == exchange::hello) {
    // Members keep dialling an absent one, whose address another server may have by now.
    const auto hello = actors::parse<wire::PeerHello>(frame.content);
    if (!hello || node_id{hello->to()} != context_.cluster.number_of(frame.to)) return;
  }
  const sim_time now = context_.world.now();
  const bool is_new_round = now > std::exchange(last_request_, now) + length_of_round;
  kind_ = *kind;
  asker_ = frame.from;
  answerer_ = frame.to;
  // Only after twice the time to recover: the window is about what clients notice.
  const sim_time before = now - std::min(now, time_to_find_back);
  const bool is_quiet =
      quiet_.holds_at(now) && quiet_.holds_at(before) && context_.last_long_transfer() < before;
  if (!is_quiet || !is_new_round) return;
  const std::uint64_t room = context_.cluster.disk_of(frame.to).free_bytes();
  if (*kind == exchange::log_begins
      && has_snapshot_beyond(context_.cluster.disk_of(frame.from), room))
    return count_exempt(conditional::endless_work);
  if (++rounds_in_window_ > rounds_in_window_max)
    report("again and again, although the last fault is long over");
}

void endless_work::check_at_rest() {
  count_checked(conditional::endless_work);
  const auto is_at_rest = [this] {
    return context_.world.now() >= last_request_ + time_of_rest;
  };
  if (!context_.wait_until(is_at_rest, time_to_come_to_rest))
    report("again and again, long after the faults");
}

void endless_work::report(const char* when) const {
  context_.report(
      "work ends",
      absl::Substitute(
          "sends $0 a request of the kind '$1', $2",
          context_.cluster.host_of(answerer_).name(),
          std::string{to_string(kind_)},
          when),
      context_.cluster.host_of(asker_).name());
}

}  // namespace atomix::sim
