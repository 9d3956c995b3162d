// SPDX-License-Identifier: Apache-2.0
#include "sim/service/operator/mistakes/foreign_servers.hpp"

#include "sim/world/plans/fault_details.hpp"

#include <absl/strings/str_cat.h>

#include <iterator>
#include <set>
#include <utility>

namespace atomix::sim {
namespace {

constexpr const char* foreign_name = "x1";
constexpr sim_duration time_to_notice = 200 * millisecond;

}  // namespace

void foreign_servers::start_second_cluster(const fault& f) {
  const std::size_t replica = f.target % context_.cluster.replicas();
  context_.when(
      [this, replica] { return context_.is_settled() && context_.has_durable_members(replica); },
      f.start + f.duration / 4,
      [this, f, replica] { found_second_cluster(f, replica); });
}

void foreign_servers::found_second_cluster(const fault& f, std::size_t replica) {
  cluster& c = context_.cluster;
  const actors::member& ours = c.members()[replica];
  actors::replica_setup setup = c.setup_for({foreign_name, context_.new_address()});
  setup.uuid = context_.new_uuid();
  // A member whose log began in format 1 is not certain of its cluster right after a start.
  if (is_rare_variant(f) || c.options().format_1 != 0) setup.cluster = "second";
  auto other = found_other_cluster(context_, setup, context_.new_uuid(), ours);
  // A member with an empty disk would have no cluster to compare with.
  c.reserve_members(true);
  context_.announce(
      f,
      {{c.host_of_replica(replica)}, "is dialled by a second cluster"},
      context_.has_sent_to(replica));
  second_ = std::move(other);
  second_->start_or_report();
  start_foreign_client(setup.cluster, replica);
  const auto is_heard = [&c, replica] {
    return c.actors_of(replica) != nullptr
           && c.actors_of(replica)->view().heard.contains(foreign_name);
  };
  context_.when(is_heard, f.start + f.duration, [this, name = ours.name] {
    context_.report("clusters stay apart", "accepts a member of another cluster", name);
  });
  context_.world.at(f.start + f.duration / 2, process_id{}, [this, until = f.start + f.duration] {
    end_second_cluster(until);
  });
}

void foreign_servers::start_foreign_client(
    const std::string& name_of_cluster, std::size_t replica) {
  actors::session_options options;
  options.servers = {second_->setup().listen, context_.cluster.members()[replica].address};
  options.cluster = name_of_cluster;
  options.reopen = false;
  committed_before_ = context_.cluster.properties().committed();
  client_ = std::make_unique<standalone_client>(context_, options);
}

void foreign_servers::end_second_cluster(sim_time until) {
  second_->end(ending::killed);
  const session_id id = client_->session().id();
  // If the cluster names are equal, the client may have opened its session in our cluster.
  const bool is_foreign = second_->setup().cluster != cluster_name
                          || (!id.is_none() && id.value() <= committed_before_.value());
  const auto is_served = [this, is_foreign, from = context_.world.now() + time_to_notice] {
    return is_foreign && context_.world.now() >= from && client_ != nullptr
           && client_->session().state() == session_state::connected;
  };
  context_.when(is_served, until, [this] {
    context_.report("clusters stay apart", "serves a client of another cluster", "replicas");
  });
  context_.world.at(until, process_id{}, [this] {
    client_.reset();
    second_.reset();
    context_.cluster.reserve_members(false);
  });
}

void foreign_servers::start_older_program(const fault& f) {
  const std::size_t replica = f.target % context_.cluster.replicas();
  const std::set<std::string> features = newest_features();
  const std::string lacks =
      *std::next(features.begin(), static_cast<std::ptrdiff_t>(f.detail / 4 % features.size()));
  const auto can_act = [this, replica, lacks] {
    return older_ == nullptr && context_.is_settled() && context_.has_durable_members(replica)
           && context_.cluster.properties().committed_under().features.contains(lacks);
  };
  context_.when(can_act, f.start + f.duration / 2, [this, f, lacks] {
    is_rare_variant(f) ? start_copy_with_older_program(f, lacks)
                       : join_with_older_program(f, lacks);
  });
}

void foreign_servers::join_with_older_program(const fault& f, const std::string& lacks) {
  cluster& c = context_.cluster;
  actors::replica_setup setup = c.setup_for({"older", context_.new_address()});
  setup.withheld = {lacks};
  setup.join = c.addresses();
  older_ = std::make_unique<extra_server>(context_, setup, context_.new_disk());
  const node_id id = actors::id_of(older_->setup().uuid);
  c.properties().add_node(id, setup.name, context_.host());
  c.properties().gone(id);
  context_.announce(
      f, {{}, absl::StrCat("a server without '", lacks, "' joins")}, context_.has_sent_to(0));
  older_->start_or_report();
  const auto is_admitted = [&c, id] {
    return c.properties().committed_under().members.contains(id);
  };
  context_.when(is_admitted, f.start + f.duration, [this, lacks] {
    context_.report("members have all features", "is admitted without '" + lacks + "'", "older");
  });
  context_.world.at(f.start + f.duration, process_id{}, [this] { older_.reset(); });
}

void foreign_servers::start_copy_with_older_program(const fault& f, const std::string& lacks) {
  cluster& c = context_.cluster;
  const std::size_t replica = f.target % c.replicas();
  const actors::member self{c.members()[replica].name, context_.new_address()};
  actors::replica_setup setup = c.setup_for(self);
  setup.members = {self};
  setup.withheld = {lacks};
  older_ = std::make_unique<extra_server>(context_, setup, c.disk_of(replica).copy_of_media());
  context_.announce(
      f, {{}, absl::StrCat("a copy of ", self.name, " starts without '", lacks, "'")}, [] {
        return true;
      });
  older_->start_or_report();
  context_.world.after(time_to_notice, process_id{}, [this, lacks, name = self.name] {
    if (older_->is_running())
      context_.report("members have all features", "its copy runs without '" + lacks + "'", name);
    older_.reset();
  });
}

}  // namespace atomix::sim
