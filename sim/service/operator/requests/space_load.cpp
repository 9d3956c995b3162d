// SPDX-License-Identifier: Apache-2.0
#include "sim/service/operator/requests/space_load.hpp"

#include "sim/service/counts/conditional_checks.hpp"

#include <absl/strings/str_cat.h>

#include <bit>

namespace atomix::sim {

space_load::space_load(operator_context& context, const fault_free_window& quiet)
    : context_(context), quiet_(quiet) {
  actors::session_options options = client_options_for(context_.cluster);
  options.cluster = cluster_name;
  options.reopen = true;
  for (int i = 0; i < 4; ++i) {
    const standalone_client& added = clients_.emplace_back(context_, options);
    ballast_.emplace_back(added.shared_session(), absl::StrCat("ballast ", i));
  }
  act();
}

void space_load::act() {
  if (has_recovered_) return;
  context_.world.after(rng_.between(20, 1'200) * millisecond, process_id{}, [this] { act(); });
  if (context_.faults.is_healed()) {
    if (!std::ranges::all_of(last_calls_, &future<void>::is_ready)) return;
    has_recovered_ = !last_calls_.empty();
    for (const future<void>& call : last_calls_)
      has_recovered_ = has_recovered_ && call.get().ok();
    last_calls_.clear();
    for (std::size_t i = 0; i < ballast_.size() && !has_recovered_; ++i) {
      last_calls_.push_back(ballast_[i].destroy());
      last_calls_.push_back(ballast_[i].set(0, std::string(options_.space_bytes / 16, '.')));
    }
    return;
  }
  // A new disk has no limit, nor has one after the fault `full-disk`.
  for (std::size_t i = 0; i < options_.replicas; ++i) {
    disk& media = context_.cluster.disk_of(i);
    if ((options_.small_disks & bit_of(i)) != 0 && media.free_bytes() > 4 * options_.space_bytes)
      media.set_size(4 * options_.space_bytes);
  }
  has_limit_ ? send_burst() : set_quota();
}

void space_load::set_quota() {
  const auto leader = context_.cluster.leader();
  if (!leader) return;
  wire::Request request;
  request.mutable_set_quota()->set_bytes(options_.space_bytes);
  connection_ = context_.connect(*leader);
  connection_->ask(request, [this](const absl::StatusOr<wire::Response>& answer) {
    has_limit_ = answer.ok() && answer->has_quota_set() && answer->quota_set().code() == 0;
    if (has_limit_ && !context_.faults.is_healed()) send_burst();
  });
}

void space_load::send_burst() {
  // A small disk may fill up while others have room. If they then die, the cluster may stop.
  const bool awaits_blow = options_.small_disks != 0 && quiet_.blow < quiet_.end;
  if (awaits_blow && context_.world.now() < quiet_.blow + 2 * second) return;
  const bool deletes = rng_.chance(1, 3);
  for (const auto& each : ballast_) {
    if (deletes) static_cast<void>(rng_.chance(1, 2) ? each.clear() : each.destroy());
    for (std::uint64_t left = deletes ? 0 : rng_.between(1, 3); left > 0; --left) {
      const std::string content(options_.space_bytes / rng_.between(8, 16), '.');
      static_cast<void>(each.set(rng_.next(), content));
    }
  }
}

void space_load::finish() {
  if (!context_.wait_until([this] { return has_recovered_; }, 10 * second))
    return report("writes do not work again after the faults and a deletion");
  clients_.clear();
  check_log();
}

// The ballast is a lower bound of the state's size, and most of it.
void space_load::check_log() const {
  constexpr sim_duration time_to_measure = 3 * second;
  const std::vector<committed_entry>& log = context_.cluster.properties().log();
  reference_replay replayed{context_.cluster.machines()};
  for (const committed_entry& each : log)
    replayed.apply(each.entry);
  std::map<index_t, const reference_command*> commands;
  for (const auto& [id, session] : replayed.sessions()) {
    for (const reference_command& each : session.commands)
      commands[each.index] = &each;
  }
  const std::uint64_t space = options_.space_bytes;
  const bool has_quota = options_.small_disks == 0;
  const bool needs_small_disk =
      2 * static_cast<std::size_t>(std::popcount(options_.small_disks)) >= options_.replicas;
  std::map<std::string, std::uint64_t> sizes;
  std::uint64_t bytes = 0;
  std::uint64_t others = 0;  // what the other commands may have added
  sim_time large_at = 0;     // when the state was last large enough for a refusal
  for (const auto& [index, c] : commands) {
    const sim_time at = entry_at(log, index).at;
    const std::string place =
        absl::StrCat(" at index ", index.value(), ", with ", bytes, " bytes of data");
    // A fault may take the room on a disk, or delay the snapshot that measures the state.
    const bool is_quiet =
        quiet_.is_too_long(at - std::min(at, time_to_measure + 1), at, time_to_measure);
    if (has_quota ? bytes >= space / 2 : bytes + others >= space) large_at = at;
    if (c->lacks_space()) {
      count_case(conditional::space_refusal, !is_quiet);
      const bool is_limited = has_quota || needs_small_disk || at > quiet_.blow;
      if (c->type.contains("quota") != has_quota
          || (is_quiet && (!is_limited || at > large_at + time_to_measure)))
        return report(absl::StrCat("a command is ", c->type, " without a reason", place));
    }
    const bool is_ballast = c->resource.starts_with("ballast ");
    others += is_ballast ? 0 : c->operation.size();
    if (!is_ballast || c->code != absl::StatusCode::kOk) continue;
    const bool is_write = c->operation.size() >= space / 16;
    bytes = is_write ? bytes + c->operation.size() : bytes - sizes[c->resource];
    sizes[c->resource] = is_write ? sizes[c->resource] + c->operation.size() : 0;
    if (!is_write || (!has_quota && !needs_small_disk)) continue;
    count_case(conditional::space_limit, !has_quota && !is_quiet);
    if (has_quota ? bytes > space + space / 16 : is_quiet && bytes > 3 * space) {
      return report(
          absl::StrCat("a write of ", c->operation.size(), " bytes exceeds the limit", place));
    }
  }
}

}  // namespace atomix::sim
