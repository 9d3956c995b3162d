// SPDX-License-Identifier: Apache-2.0
// Passive members and reserves: set by an operator, or balanced while members fail under load.
#include "actors/base/refusal.hpp"
#include "sim/service/epilogues/epilogues.hpp"
#include "sim/service/operator/context/side_cluster.hpp"

#include "resources/counter/counter.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>

namespace atomix::sim {
namespace {

class kinds_drill {
 public:
  kinds_drill(side_cluster& cluster, prng rng) : cluster_(cluster), rng_(rng) {
    for (std::size_t i = 0; i < cluster.size(); ++i)
      add(cluster.member(i));
  }

  /// The cluster has t1 and t2 as voters, and t3 as a passive member.
  void set_by_hand() {
    using enum absl::StatusCode;
    await_kinds(2, 1, 0);
    extra_server& reserve = join("r", member_kind::reserve);
    await_kinds(2, 1, 1);
    cluster_.expect("a reserve has no log", reserve.view().raft.last.index.is_none());
    cluster_.expect_status(
        "a wrong name", set_kind("x", member_kind::passive), kNotFound, "no member");
    extra_server& spare = *servers_.at(rng_.chance(1, 2) ? "t3" : "r");
    spare.end(ending::killed);
    await_kinds(2, &spare == &reserve ? 1 : 0, &spare == &reserve ? 0 : 1);
    cluster_.expect_status(
        "a vote for a dead member",
        set_kind(spare.setup().name, member_kind::active),
        kFailedPrecondition,
        "start it first");
    spare.empty_disk();
    spare.start_or_report();
    await_kinds(2, 1, 1);
    remove_a_reserve();
    for (int round = 0; round < 6 && cluster_.goes_on(); ++round) {
      const cluster_member one = any_member();
      const member_kind kind = member_kind_from(rng_.below(3));
      const bool is_last =
          one.kind == member_kind::active && kind != one.kind && count(one.kind) == 1;
      cluster_.expect_status(
          "a change of kind", set_kind(one.name, kind), is_last ? kFailedPrecondition : kOk, "");
      await("a member is of the kind that was set", [&] {
        return is_last || (heard_[one.name].kind == kind && are_all_available());
      });
    }
    check_outcome();
  }

  /// The cluster has five members, and keeps three voters.
  void balance(std::size_t backups) {
    least_voters_ = 3;
    await_kinds(3, backups, 2 - backups);
    for (int round = 0; round < 3 && cluster_.goes_on(); ++round) {
      extra_server& lost = *servers_.at(any_member().name);
      const bool is_removed = take_away(lost);
      await("a member that is gone is not available", [&] {
        return !is_available(lost.setup().name);
      });
      if (rng_.chance(1, 2)) disturb_another();
      await_kinds(3, backups, 1 - backups);
      if (is_removed) {
        join(absl::StrCat("new", round), member_kind::active);
      } else {
        if (rng_.chance(1, 3)) lost.empty_disk();
        lost.start_or_report();
      }
      await_kinds(3, backups, 2 - backups);
    }
    if (cluster_.goes_on()) leave_only_a_spare_in_memory(backups);
    if (cluster_.goes_on()) remove_a_reserve();
    check_outcome();
  }

 private:
  extra_server& add(extra_server& server) { return *(servers_[server.setup().name] = &server); }

  extra_server& join(const std::string& name, member_kind kind, bool is_in_memory = false) {
    actors::replica_setup setup = cluster_.leader().setup();
    setup.name = name;
    setup.kind = kind;
    setup.is_in_memory = is_in_memory;
    setup.listen = cluster_.context().new_address();
    setup.uuid.clear();
    setup.members.clear();
    setup.join = cluster_.addresses();
    return add(cluster_.start(setup));
  }

  void remove(const std::string& name) {
    wire::Request request;
    request.mutable_remove_member()->set_name(name);
    static_cast<void>(ask_leader(request, &wire::Response::member_removed));
  }

  // A removed reserve must stay out, although it has no log that tells it from a newcomer.
  void remove_a_reserve() {
    extra_server& reserve = join("gone", member_kind::reserve);
    await("a reserve joins", [&] { return is_available("gone"); });
    cluster_.context().wait(2 * second);
    reserve.end(ending::killed);
    remove("gone");
    reserve.start_or_report();
    await("a removed reserve stays out", [&] {
      return !reserve.is_running() && !heard_.contains("gone");
    });
  }

  void leave_only_a_spare_in_memory(std::size_t backups) {
    std::set<std::string> lost{leader_.name};
    for (const auto& [name, member] : heard_)
      if (member.kind != member_kind::active) lost.insert(name);
    join("cache", member_kind::active, true);
    await_kinds(3, backups + 1, 2 - backups);
    for (const std::string& name : lost)
      servers_.at(name)->end(ending::killed);
    cluster_.context().wait(4 * second);
    await_kinds(2, 1, 0);
    for (const std::string& name : lost)
      servers_.at(name)->start_or_report();
    await_kinds(3, backups + 1, 2 - backups);
  }

  /// Takes `server` out of service. Returns true if it is no longer a member.
  bool take_away(extra_server& server) {
    const std::uint64_t how = rng_.below(4);
    if (how == 0) {
      remove(server.setup().name);
      await("a removed member stops", [&] { return !server.is_running(); });
    } else if (how == 1) {
      const promise<void> retired;
      server.replica().retire([retired] { retired.set(absl::OkStatus()); });
      cluster_.value_of(retired.get_future(), "an orderly stop");
    }
    server.end(how == 2 ? ending::power_loss : ending::killed);
    return how == 0;
  }

  // Disturbs a second member at about the time when the leader replaces the first.
  void disturb_another() {
    operator_context& context = cluster_.context();
    context.wait(rng_.below(2'000) * millisecond);
    extra_server& other = *servers_.at(any_member().name);
    if (!other.is_running()) return;
    const bool pauses = rng_.chance(1, 2);
    pauses ? context.world.pause(other.id()) : other.end(ending::killed);
    context.wait(rng_.below(2'000) * millisecond);
    pauses ? context.world.unpause(other.id()) : static_cast<void>(other.start_or_report());
  }

  template <class Reply>
  absl::Status ask_leader(
      const wire::Request& request, const Reply& (wire::Response::*part)() const) {
    absl::Status outcome = absl::UnavailableError("there is no leader");
    for (int tries = 0; tries < 50 && absl::IsUnavailable(outcome); ++tries) {
      cluster_.context().wait(100 * millisecond);
      const auto leader = servers_.find(leader_.name);
      if (leader == servers_.end()) continue;
      actors::member_connection link{
          *cluster_.context().actor_world().network, leader->second->setup().listen};
      const auto answer = cluster_.ask(link, request);
      if (!answer.ok()) return answer.status();
      const Reply& reply = (*answer.*part)();
      outcome = reply.code() == 0 ? absl::OkStatus()
                                  : actors::status_from_wire(reply.code(), reply.error());
    }
    return outcome;
  }
  absl::Status set_kind(const std::string& name, member_kind kind) {
    wire::Request request;
    request.mutable_set_kind()->set_name(name);
    request.mutable_set_kind()->set_kind(static_cast<std::uint32_t>(kind));
    return ask_leader(request, &wire::Response::kind_set);
  }

  // The drill learns about the members only from a client's listeners.
  void on_change(const member_change& change) {
    using kind = member_change::kind;
    cluster_.expect(
        "a member joins once, before it changes or leaves",
        heard_.contains(change.member.name) == (change.what != kind::joined));
    heard_[change.member.name] = change.member;
    if (change.what == kind::left) heard_.erase(change.member.name);
  }
  [[nodiscard]] cluster_member any_member() {
    return std::next(heard_.begin(), static_cast<std::ptrdiff_t>(rng_.below(heard_.size())))
        ->second;
  }
  [[nodiscard]] bool is_available(const std::string& name) const {
    return heard_.contains(name) && heard_.at(name).status == member_state::available;
  }
  [[nodiscard]] std::size_t count(member_kind kind) const {
    return static_cast<std::size_t>(std::ranges::count_if(
        heard_, [&](const auto& m) { return m.second.kind == kind && is_available(m.first); }));
  }
  [[nodiscard]] bool are_all_available() const {
    return std::ranges::all_of(heard_, [this](const auto& m) { return is_available(m.first); });
  }

  /// Waits until `holds`, and keeps writing meanwhile.
  void await(const char* rule, const condition& holds) {
    const auto is_done = [&] {
      const auto voters = std::ranges::count(
          session_->cluster().members(), member_kind::active, &cluster_member::kind);
      cluster_.expect("voters never fall below the hint", voters >= least_voters_);
      if (written_.is_ready()) write();
      return !leader_.name.empty() && holds();
    };
    cluster_.expect(rule, cluster_.context().wait_until(is_done, 30 * second));
  }
  void await_kinds(std::size_t active, std::size_t passive, std::size_t reserve) {
    await("the available members are of the expected kinds", [&] {
      return count(member_kind::active) == active && count(member_kind::passive) == passive
             && count(member_kind::reserve) == reserve;
    });
  }
  void write() {
    cluster_.expect("each write is applied once", written_.get().value_or(-1) == writes_++);
    written_ = counter{session_, "writes"}.increment_and_get();
  }
  void check_outcome() {
    cluster_.expect("no write is lost", cluster_.value_of(written_, "the last write") == writes_);
    cluster_.context().wait(2 * second);
    std::vector<net::address> all;
    all.reserve(heard_.size());
    for (const auto& [name, member] : heard_)
      all.push_back(servers_.at(name)->setup().listen);
    const std::string said =
        actors::verdict_sentences(cluster_.context().health_of(all, actors::stuck_after));
    const auto due =
        absl::StrCat("Healthy. The cluster survives ", (count(member_kind::active) - 1) / 2);
    cluster_.expect("the status \"" + said + "\" says \"" + due + "\"", said.contains(due));
  }

  side_cluster& cluster_;
  prng rng_;
  std::map<std::string, extra_server*> servers_;
  std::map<std::string, cluster_member> heard_;
  cluster_leader leader_;
  std::ptrdiff_t least_voters_ = 1;
  const std::shared_ptr<actors::session> session_ = cluster_.connect();
  listening of_members_ =
      session_->cluster().on_member_change([this](const auto& c) { on_change(c); });
  listening of_leader_ =
      session_->cluster().on_leader_change([this](const auto& l) { leader_ = l; });
  std::int64_t writes_ = 0;
  future<std::int64_t> written_ = ready_future<std::int64_t>(0);
};

}  // namespace

void run_kinds_drill(operator_context& context, prng rng) {
  const bool is_balanced = rng.chance(2, 3);
  const std::uint64_t backups = rng.below(2);
  const std::uint64_t snapshot_bytes = std::uint64_t{512} << rng.below(8);
  const auto adjust = [=](actors::replica_setup& setup) {
    setup.snapshot_bytes = snapshot_bytes;
    setup.replace_after = std::chrono::seconds{1};
    if (is_balanced) setup.balance = {3, backups};
    if (!is_balanced && setup.name == "t3") setup.kind = member_kind::passive;
  };
  side_cluster cluster{context};
  cluster.set_delay((200 * microsecond) << rng.below(7));
  if (!cluster.found(is_balanced ? 5 : 3, adjust)) return;
  kinds_drill drill{cluster, rng};
  is_balanced ? drill.balance(backups) : drill.set_by_hand();
}

}  // namespace atomix::sim
