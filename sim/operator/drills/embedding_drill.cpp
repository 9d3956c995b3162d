// SPDX-License-Identifier: Apache-2.0
// Programs that embed a replica: their exceptions, their hosts, and recovery without their types.
#include "actors/surviving_directory.hpp"
#include "sim/cluster/tiny_machines.hpp"
#include "sim/operator/drills/drill_cluster.hpp"
#include "sim/operator/drills/scripted_drills.hpp"

#include "resources/counter/counter.hpp"
#include "resources/set/machine.hpp"
#include "resources/state/sliced_state.hpp"

#include <exception>
#include <new>
#include <stdexcept>
#include <string>
#include <utility>

namespace atomix::sim {
namespace {

/// Throws inside the applier, but outside any machine.
class throwing_observer final : public actors::core_observer {
 public:
  void stepped(const raft::core& /*after*/, const raft::input& /*in*/, const raft::effects& /*out*/)
      override {}
  void applied(node_id /*node*/, const actors::applied_state& /*now*/) override {}
  void answered_query() override { std::rethrow_exception(next_); }

  void will_throw(std::exception_ptr what) { next_ = std::move(what); }

 private:
  std::exception_ptr next_;
};

/// Has only what every host must have.
class plain_host final : public resources::machine_host {
 public:
  [[nodiscard]] std::string_view type_name() const override { return "plain"; }
  [[nodiscard]] resources::batch_results run(const resources::batch& /*work*/) override {
    return {};
  }
  [[nodiscard]] resources::query_result query(
      session_id /*session*/, log_time /*now*/, std::string_view /*operation*/) const override {
    return {};
  }
  [[nodiscard]] bool undoes(std::string_view /*operation*/) const override { return false; }
  [[nodiscard]] std::uint64_t state_hash() const override { return 0; }
};

class embedding_drill {
 public:
  explicit embedding_drill(drill_cluster& cluster) : cluster_(cluster) {}

  void use_a_host(resources::machine_host& host) const {
    const auto walk = [&host](resources::state_walk& w) {
      return host.walk_saved(w);
    };
    host.stay_at(0);
    cluster_.expect("a plain host has no slices", !resources::sliced_state::of(walk, 1));
    cluster_.expect("a plain host is not saved", !host.save() && host.state_shape().empty());
    cluster_.expect("a plain host is not loaded", !host.load(""));
  }

  void recover_without_a_type() const {
    const resource_name own{"own", tiny_type_of("set")};
    const std::string clear =
        resources::encode_op<resources::set::machine::commands>(resources::set::proto::Clear{});
    cluster_.expect_ok("a command", cluster_.call(*session_, own, clear, false).status());
    cluster_.expect_text("a snapshot", cluster_.ask_for_snapshot().error(), "");
    cluster_.expect_error(
        "a recovery without the type",
        recover(*cluster_.leader().media().copy_of_media()),
        absl::StatusCode::kFailedPrecondition,
        "The snapshot uses the resource type");
    cluster_.expect_ok("a deletion", cluster_.call(*session_, own, "", false).status());
    cluster_.expect_text("a snapshot", cluster_.ask_for_snapshot().error(), "");
    cluster_.expect_ok(
        "a recovery after the deletion", recover(*cluster_.leader().media().copy_of_media()));
  }

  void recover_an_empty_directory() const {
    const auto empty = cluster_.context().new_disk();
    cluster_.expect_error(
        "a recovery", recover(*empty), absl::StatusCode::kNotFound, "not a data directory");
  }

  void throw_in_an_actor(
      throwing_observer& from, std::exception_ptr what, const char* words) const {
    extra_server& server = cluster_.leader();
    server.end(ending::killed);
    from.will_throw(std::move(what));
    server.start_or_report(&from);
    static_cast<void>(counter{session_, "number"}.get());
    cluster_.expect_soon("an exception stops the server", [&] { return !server.is_running(); });
    cluster_.expect_error("the server", server.failure(), absl::StatusCode::kUnknown, words);
  }

 private:
  [[nodiscard]] absl::Status recover(disk& media) const {
    return actors::recover_directory(
        media,
        data_directory,
        resources::builtin_machines(),
        {cluster_.context().new_uuid(), index_t{1'000'000}});
  }

  drill_cluster& cluster_;
  const std::shared_ptr<actors::session> session_ = cluster_.connect();
};

}  // namespace

void run_embedding_drill(operator_context& context) {
  const auto with_types = [](actors::replica_setup& setup) {
    setup.registry = with_tiny_types(setup.registry);
  };
  throwing_observer observer;
  drill_cluster cluster{context};
  if (!cluster.found(1, with_types)) return;
  const embedding_drill drill{cluster};
  plain_host host;
  drill.use_a_host(host);
  drill.recover_an_empty_directory();
  drill.recover_without_a_type();
  if (context.world.halted()) return;
  drill.throw_in_an_actor(observer, std::make_exception_ptr(std::bad_alloc{}), "out of memory");
  drill.throw_in_an_actor(observer, std::make_exception_ptr(std::range_error{"far"}), "far");
  drill.throw_in_an_actor(observer, std::make_exception_ptr(1), "unknown type");
}

}  // namespace atomix::sim
