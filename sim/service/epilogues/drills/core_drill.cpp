// SPDX-License-Identifier: Apache-2.0
#include "sim/service/epilogues/drills/core_drill.hpp"

#include "sim/service/epilogues/drills/bare_node.hpp"

#include "instrumentation/probe.hpp"
#include "raft/core/configuration.hpp"
#include "raft/core/message_check.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <cstddef>
#include <deque>
#include <iterator>
#include <utility>
#include <vector>

namespace atomix::sim {
namespace {

/// Node `i` has the id i + 1. A removed node goes on running, and a new member is a new node.
class core_drill {
 public:
  core_drill(prng rng, const line_reader& trace) : rng_(rng) {
    if (trace) {
      world_.trace().listen([this, trace](trace_kind, process_id, const std::string& text) {
        trace(absl::StrCat("core drill, round ", round_, ": ", text));
      });
    }
    timing_.election_ticks = 6;
    timing_.heartbeat_ticks = 2;
    if (rng_.chance(1, 2)) timing_.append_bytes_max = 1;
    if (rng_.chance(1, 4)) timing_.inflight_bytes_max = 1;
    if (rng_.chance(1, 2)) timing_.cache_bytes_max = 1;
    checks_.know_timing(timing_);
    raft::configuration first;
    first.cluster = "drill";
    for (std::uint64_t number = rng_.between(3, 5); number > 0; --number)
      first.voters.insert(node_id{number});
    const shared_bytes founding{raft::encode(first)};
    while (nodes_.size() < first.voters.size())
      add_node({{{term_t{1}, index_t{1}}, raft::entry_kind::configuration, {}, founding}});
  }

  std::string run(std::uint64_t rounds) {
    while (round_ < rounds && found_.empty()) {
      disturb();
      for (std::size_t i = 0; i < nodes_.size(); ++i)
        if (nodes_[i].leads()) lead(nodes_[i]);
      run_round();
    }
    heal();
    if (found_.empty()) return {};
    const violation& first = found_.all().front();
    return absl::StrCat(
        "round ", round_, ": ", first.property, ": ", first.where, " ", first.sentence);
  }

 private:
  struct envelope {
    node_id from;
    raft::outbound message;
    std::uint64_t due = 0;  // the round in which it is due
  };

  static constexpr std::size_t nodes_max = 8;
  static constexpr std::uint64_t rounds_to_heal = 1'000;

  [[nodiscard]] static bool has(std::uint64_t nodes, node_id id) {
    return ((nodes >> id.value()) & 1U) != 0;
  }
  [[nodiscard]] bare_node& node_of(node_id id) { return nodes_[id.value() - 1]; }
  [[nodiscard]] node_id any_node() { return node_id{rng_.between(1, nodes_.size())}; }
  /// Returns the leader in half of the cases, if there is one, and otherwise any node.
  [[nodiscard]] node_id victim() {
    const auto leader = std::ranges::find_if(nodes_, &bare_node::leads);
    const bool is_hit = rng_.chance(1, 2) && leader != nodes_.end();
    return is_hit ? leader->core()->view().self : any_node();
  }

  node_id add_node(std::vector<raft::entry> log) {
    raft::options options = timing_;
    const node_id id = options.self = node_id{nodes_.size() + 1};
    options.seed = rng_.next();
    checks_.add_node(id, absl::StrCat("node ", id.value()));
    const auto send = [this, id](raft::outbound m) {
      post(id, std::move(m));
    };
    nodes_.emplace_back(std::move(options), std::move(log), checks_, send).start();
    return id;
  }

  void post(node_id from, raft::outbound m) {
    if (rng_.chance(lost_percent_, 100)) return;
    const bool is_late = !is_healed_ && rng_.chance(1, 40);
    const std::uint64_t due = round_ + (is_late ? rng_.between(1, 30) : 0);
    if (is_late && rng_.chance(1, 2)) under_way_.push_back({from, m, round_});
    under_way_.push_back({from, std::move(m), due});
  }

  void remark(std::string text, std::uint64_t nodes) {
    if (!world_.trace().is_read()) return;
    for (std::uint64_t number = 1; number <= nodes_.size(); ++number)
      if (has(nodes, node_id{number})) absl::StrAppend(&text, number, " ");
    world_.remark(trace_kind::fault, nodes == 0 ? text + "none" : text);
  }

  void disturb() {
    if (rng_.chance(1, calm_rounds_)) {
      const std::uint64_t shape = rng_.below(4);
      apart_ = shape == 0 ? 0 : std::uint64_t{1} << victim().value();
      if (shape == 1) apart_ |= std::uint64_t{1} << any_node().value();
      lost_percent_ = rng_.chance(1, 4) ? 25 : 0;
      slow_disks_ = rng_.chance(1, 2) ? 0 : std::uint64_t{1} << victim().value();
      remark("the nodes that are cut off: ", apart_);
      remark("the nodes with slow disks: ", slow_disks_);
    }
    if (rng_.chance(1, 2 * calm_rounds_)) {
      const node_id crashed = victim();
      node_of(crashed).crash();
      remark("a crash of node ", std::uint64_t{1} << crashed.value());
    }
    if (!rng_.chance(1, calm_rounds_)) return;
    const node_id lost = victim();
    node_of(any_node()).step(raft::peer_lost{lost});
  }

  void lead(bare_node& leader) {
    for (std::uint64_t count = rng_.below(3); count > 0; --count) {
      const shared_bytes command{absl::StrCat(++requests_)};
      leader.step(raft::propose{{{raft::entry_kind::command, command}}});
    }
    if (rng_.chance(1, 6)) leader.step(raft::read{++requests_});
    if (rng_.chance(1, 40)) leader.step(raft::transfer{any_node()});
    if (rng_.chance(1, 20) && leader.core()->may_reconfigure()) change_members(leader);
  }

  void change_members(bare_node& leader) {
    raft::configuration next = leader.core()->members();
    const auto place = static_cast<std::ptrdiff_t>(rng_.below(next.voters.size()));
    const node_id voter = *std::next(next.voters.begin(), place);
    if (has_spares_ && next.successors.empty() && rng_.chance(2, 3)) {
      change_kind(next, voter);
    } else if (next.voters.size() > 3 && next.learners.empty() && rng_.chance(1, 2)) {
      next.voters.erase(voter);
    } else if (nodes_.size() < nodes_max && next.learners.empty()) {
      const node_id newcomer = add_node({});
      next.learners.insert(newcomer);
      if (rng_.chance(1, 2)) next.successors[newcomer] = voter;
    } else {
      next.limits["changes"] = ++requests_;
    }
    leader.step(raft::reconfigure{std::move(next)});
  }

  void change_kind(raft::configuration& c, node_id voter) {
    const member_kind kind = member_kind_from(rng_.between(1, 2));
    if (c.spares.empty()) return c.voters.size() > 1 ? raft::make_spare(c, voter, kind) : void();
    const node_id spare = c.spares.begin()->first;
    if (rng_.chance(1, 3)) return raft::make_spare(c, spare, kind);
    c.spares.erase(spare);
    if (rng_.chance(1, 2)) return;
    c.learners.erase(spare);
    c.voters.insert(spare);
    raft::make_spare(c, voter, kind);
  }

  void run_round() {
    ++round_;
    for (bare_node& node : nodes_) {
      if (node.core() == nullptr && rng_.chance(1, 4)) node.start();
      node.tick();
    }
    for (int hop = 0; hop < 2 && found_.empty(); ++hop) {
      for (envelope& e : std::exchange(under_way_, {}))
        deliver(e);
      for (std::uint64_t number = 1; number <= nodes_.size(); ++number)
        work(node_id{number});
    }
  }

  void deliver(envelope& e) {
    if (e.due > round_ || rng_.chance(1, 5)) return under_way_.push_back(std::move(e));
    bare_node& to = node_of(e.message.to);
    if (to.core() == nullptr || has(apart_, e.from) != has(apart_, e.message.to)) return;
    if (const absl::Status sound = raft::check_against(*to.core(), e.message.body); !sound.ok())
      return found_.add("invariant", sound.ToString(), absl::StrCat("node ", e.from.value()));
    if (found_.empty()) to.step(raft::received{e.from, std::move(e.message.body)});
  }

  void work(node_id id) {
    bare_node& node = node_of(id);
    if (!has(slow_disks_, id) || rng_.chance(1, 8)) {
      for (std::uint64_t saves = rng_.below(16); saves > 0; --saves)
        node.finish_save();
      node.finish_loads();
    }
    if (rng_.chance(1, 8)) node.report_applied();
    if (rng_.chance(1, hops_between_snapshots_)) node.take_snapshot();
    if (rng_.chance(1, 6)) node.finish_fetch();
    const node_id sender = node.needs_snapshot_of();
    if (!sender.is_none()) node.begin_fetch(node_of(sender).snapshot());
  }

  /// Whether there is a leader, and all its members have committed its whole log.
  [[nodiscard]] bool is_at_rest() {
    const auto leader = std::ranges::find_if(nodes_, &bare_node::leads);
    if (leader == nodes_.end() || !leader->core()->is_settled()) return false;
    const index_t last = leader->core()->view().last.index;
    return std::ranges::all_of(raft::members_of(leader->core()->members()), [&](node_id id) {
      if (leader->core()->members().kind_of(id) == member_kind::reserve) return true;
      const raft::core* const member = node_of(id).core();
      return member != nullptr && member->view().commit >= last;
    });
  }

  void heal() {
    is_healed_ = true;
    apart_ = slow_disks_ = lost_percent_ = 0;
    const std::uint64_t end = round_ + rounds_to_heal;
    while (found_.empty() && !is_at_rest()) {
      run_round();
      if (round_ == end) found_.add("liveness", "do not catch up after the faults", "the members");
    }
  }

  prng rng_;
  const std::uint64_t calm_rounds_ = std::uint64_t{4} << rng_.below(3);
  const std::uint64_t hops_between_snapshots_ = std::uint64_t{4} << rng_.below(6);
  const bool has_spares_ = prng{rng_}.fork().chance(1, 3);
  raft::options timing_;
  world world_{0};  // only for findings and the trace
  findings found_{world_};
  raft_properties checks_{found_};
  std::deque<bare_node> nodes_;
  std::vector<envelope> under_way_;
  bool is_healed_ = false;
  std::uint64_t round_ = 0;
  std::uint64_t requests_ = 0;
  std::uint64_t lost_percent_ = 0;  // share of all messages that are lost
  // Sets of nodes, with one bit for each id:
  std::uint64_t apart_ = 0;  // one side of a partition
  std::uint64_t slow_disks_ = 0;
};

}  // namespace

std::string run_core_drill(prng rng, std::uint64_t rounds, const line_reader& trace) {
  const uncounted no_probes;
  return core_drill{rng, trace}.run(rounds);
}

}  // namespace atomix::sim
