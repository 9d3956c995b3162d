// SPDX-License-Identifier: Apache-2.0
// Reads at a member that does not lead: how fresh they are, and what they do without a leader.
#include "sim/service/cluster/server_programs.hpp"
#include "sim/service/epilogues/epilogues.hpp"
#include "sim/service/operator/context/side_cluster.hpp"

#include "resources/access/access.hpp"
#include "resources/access/machine.hpp"
#include "resources/counter/counter.hpp"
#include "resources/store/store.hpp"

namespace atomix::sim {
namespace {

class reads_drill {
 public:
  reads_drill(side_cluster& cluster, extra_server& member, bool is_embedded)
      : cluster_(cluster), member_(member), is_embedded_(is_embedded) {}

  void read_what_is_written() {
    for (int round = 0; round < 3; ++round) {
      write(of_writer_);
      expect_latest("an atomic read sees another client's write", consistency::atomic);
      write(of_reader_);
      const sim_time asked = context().world.now();
      expect_latest("a sequential read sees the session's write", consistency::sequential);
      if (round == 0) continue;  // this read may have opened the connection
      cluster_.expect(
          "a read waits for no heartbeat", context().world.now() - asked < 60 * millisecond);
    }
    if (is_embedded_) {
      cluster_.expect("a replica answers its own read at once", cluster_.wait_until([&] {
        return of_reader_.get(consistency::sequential).is_ready();
      }));
    }
  }

  void read_while_an_event_is_late() {
    const auto heard = std::make_shared<bool>(false);
    const subscription listener = of_reader_.on_change([heard](const auto&) { *heard = true; });
    cluster_.value_of(listener.ready(), "listen");
    reader_.filter().hold(wire::Response::kEvent);
    write(of_writer_);
    context().wait(200 * millisecond);
    const future<std::int64_t> read = of_reader_.get(consistency::sequential);
    cluster_.expect("an event comes before a read that shows it", *heard || !read.is_ready());
    reader_.filter().release();
    cluster_.value_of(read, "a read after a late event");
  }

  void read_without_a_leader() {
    stop_voters();
    context().wait(3 * second);
    cluster_.expect(
        "the session has expired", reader_.session().state() == session_state::connecting);
    expect_latest("a sequential read needs no leader", consistency::sequential);
    expect_latest("a local read needs no leader", consistency::local);
    expect_refusal(consistency::atomic, "out of reach");
    member_.end(ending::killed);
    member_.start_or_report();
    expect_refusal(consistency::local, "has not caught up");
  }

  void read_without_the_member() {
    context().world.pause(member_.id());
    write(of_reader_);
    expect_latest("the leader answers for a silent member", consistency::sequential);
  }

  void read_from_another_cluster() {
    side_cluster other{context()};
    if (!other.found(1)) return;
    context().wait(second);
    actors::session_options options;
    options.servers = cluster_.addresses();
    options.read_from = other.addresses().front();
    standalone_client misled{context(), options, "misled"};
    const counter number{misled.shared_session(), "other number"};
    cluster_.value_of(number.increment_and_get(), "a write");
    cluster_.expect_status(
        "a read at another cluster",
        cluster_.finish(number.get(consistency::sequential)).status(),
        absl::StatusCode::kFailedPrecondition,
        "another cluster");
  }

  void revoke_the_rule() {
    const access_control rules{writer_.shared_session()};
    cluster_.value_of(rules.allow({"writer", access_level::own, ""}), "a rule");
    cluster_.value_of(rules.allow({"t3", access_level::read, ""}), "a rule");
    expect_latest("a reader may read", consistency::local);
    cluster_.value_of(rules.revoke("t3", ""), "a revocation");
    context().wait(200 * millisecond);
    expect_denied("a read", cluster_.finish(of_reader_.get(consistency::local)).status());
    use_rules_by_key(rules);
  }

  void use_rules_by_key(const access_control& rules) const {
    const atomix::store<> of_owner{writer_.shared_session(), "keys"};
    const atomix::store<> of_tenant{reader_.shared_session(), "keys"};
    const lease_id foreign = cluster_.value_of(of_owner.grant(std::chrono::hours{1}), "a lease");
    cluster_.value_of(rules.allow({"t3", access_level::write, "keys:own/"}), "a rule");
    const auto heard = std::make_shared<int>(0);
    const store_watch watch =
        of_tenant.watch(key_range::prefix("own/"), [heard](const auto&) { ++*heard; });
    cluster_.value_of(watch.ready(), "a tenant's watch");
    cluster_.value_of(of_tenant.put("own/1", ""), "a tenant's put");
    cluster_.expect("a watch gets the put", cluster_.wait_until([heard] { return *heard == 1; }));
    expect_denied("a put of another key", cluster_.finish(of_tenant.put("other", "")).status());
    expect_denied(
        "a wider range", cluster_.finish(of_tenant.range(key_range::prefix("own"))).status());
    expect_denied(
        "a branch that is not taken",
        cluster_.finish(of_tenant.txn().otherwise().remove("other").commit()).status());
    expect_denied("another's lease", cluster_.finish(of_tenant.revoke(foreign)).status());
    cluster_.value_of(rules.revoke("t3", "keys:own/"), "a revocation");
    cluster_.value_of(of_owner.put("own/2", ""), "a put");
    expect_denied("a watch without a rule", cluster_.finish(watch.ended()));
    cluster_.expect("a watch gets nothing after its rule", *heard == 1);
    call_for_others();
  }

  void call_for_others() const {
    actors::session_options options;
    options.servers = cluster_.addresses();
    options.calls_for_others = true;
    standalone_client member{context(), options};
    member.show(certificate_for(member_.setup()));
    const auto as = [](const standalone_client& by, const char* principal) {
      return atomix::store<>{by.session().on_behalf_of(principal), "keys"};
    };
    cluster_.value_of(as(member, "writer").put("a", ""), "a member's put for an owner");
    cluster_.value_of(as(member, "writer").usage(), "a member's read for an owner");
    cluster_.expect(
        "a member's call has the rights of its caller",
        absl::IsPermissionDenied(cluster_.finish(as(member, "t3").put("a", "")).status()));
    cluster_.expect(
        "only members name callers",
        absl::IsPermissionDenied(cluster_.finish(as(writer_, "writer").usage()).status()));
  }

  // Local reads must stop after the lease: for all the member knows, the others have revoked the
  // rule.
  void outlast_the_lease(sim_time idle) {
    context().wait(idle);
    stop_voters();
    const sim_time cut_off = context().world.now();
    expect_latest("a read within the lease needs no leader", consistency::local);
    context().wait(cut_off + 5 * second - context().world.now());
    expect_refusal(consistency::local, "needs a leader");
  }

 private:
  [[nodiscard]] operator_context& context() const { return cluster_.context(); }
  [[nodiscard]] standalone_client client_called(const std::string& name) const {
    actors::session_options options;
    options.servers = cluster_.addresses();
    options.timeout_ms = 2'500;
    const bool reads = name == member_.setup().name;
    if (reads) options.read_from = member_.setup().listen;
    if (reads && is_embedded_) {
      options.own_replica = member_.replica().reader();
      options.turn_lock = std::make_shared<actors::actor_lock>();
    }
    return {context(), options, name};
  }
  void write(const counter& by) { latest_ = cluster_.value_of(by.increment_and_get(), "a write"); }
  void expect_latest(const char* rule, consistency level) const {
    cluster_.expect(rule, cluster_.value_of(of_reader_.get(level), rule) == latest_);
  }
  void expect_refusal(consistency level, const char* words) const {
    cluster_.expect_status(
        "a read without a leader",
        cluster_.finish(of_reader_.get(level)).status(),
        absl::StatusCode::kUnavailable,
        words);
  }
  void expect_denied(const char* what, const absl::Status& got) const {
    cluster_.expect_status(what, got, absl::StatusCode::kPermissionDenied);
  }
  void stop_voters() const {
    for (std::size_t i = 0; i < cluster_.size(); ++i)
      if (&cluster_.member(i) != &member_) cluster_.member(i).end(ending::killed);
  }

  side_cluster& cluster_;
  extra_server& member_;
  const bool is_embedded_;
  standalone_client writer_ = client_called("writer");
  standalone_client reader_ = client_called("t3");
  counter of_writer_{writer_.shared_session(), "number"};
  counter of_reader_{reader_.shared_session(), "number"};
  std::int64_t latest_ = 0;
};

}  // namespace

void run_reads_drill(operator_context& context, prng rng) {
  const bool has_tls = rng.chance(1, 2);
  const member_kind kind = member_kind_from(rng.below(2));
  const auto adjust = [=](actors::replica_setup& setup) {
    setup.registry = resources::access::with_rules(setup.registry);
    if (has_tls) setup.tls = tls_mode::require;
    if (setup.name == "t3") setup.kind = kind;
  };
  side_cluster cluster{context};
  if (!cluster.found(3, adjust)) return;
  std::size_t place = 0;
  while (cluster.member(place).setup().name != "t3")
    ++place;
  extra_server& member = cluster.member(place);
  member.end(ending::killed);
  member.use_clock({0, 920'000});
  if (!cluster.await_leader() || !member.start_or_report()) return;
  context.wait(2 * second);

  reads_drill drill{cluster, member, rng.chance(1, 2)};
  drill.read_what_is_written();
  drill.read_while_an_event_is_late();
  if (!has_tls) drill.read_from_another_cluster();
  context.wait(200 * millisecond);  // lets the member apply all that the reader has seen
  if (context.world.halted()) return;
  if (rng.chance(1, 3)) return has_tls ? drill.revoke_the_rule() : drill.read_without_the_member();
  has_tls ? drill.outlast_the_lease(rng.between(6'000, 7'100) * millisecond)
          : drill.read_without_a_leader();
}

}  // namespace atomix::sim
