// SPDX-License-Identifier: Apache-2.0
#include "sim/service/run/cluster_system.hpp"

#include "sim/service/run/cluster_deployment.hpp"
#include "sim/service/scenario/drawn_scenario.hpp"
#include "sim/service/workload/catalog.hpp"

namespace atomix::sim {

std::unique_ptr<deployment> client_programs::deploy(const run_parts& parts) {
  const auto& about = dynamic_cast<const cluster_description&>(*parts.options.about);
  return deploy_cluster(parts, about, *this);
}

std::unique_ptr<system_under_test> cluster_description::begin(findings& found) const {
  return make_programs(found);
}

scenario cluster_description::blank() const {
  scenario made = cluster_scenario();
  made.nodes = nodes;
  return made;
}

scenario cluster_description::draw(const run_options& options) const {
  return draw_scenario(
      {.seed = options.seed,
       .time = options.time,
       .nodes = options.nodes,
       .clients = options.clients,
       .kinds = options.faults,
       .disks_lie = options.disks_lie,
       .programs = is_users ? programs.size() : 0,
       .focus = checks.focus,
       .has_versions = has_versions,
       .has_upgrade = has_upgrade,
       .has_processes = has_processes,
       .embeds_replicas = embeds_replicas,
       .has_calls = has_calls,
       .user_nodes = nodes,
       .plan = options.plan,
       .steps = options.steps,
       .disks = options.disks});
}

std::shared_ptr<cluster_description> describe_catalog(const catalog_options& how) {
  auto made = std::make_shared<cluster_description>();
  made->programs = catalog().programs;
  made->added = catalog().added;
  made->is_users = false;
  made->has_cluster = true;
  made->make_programs = begin_catalog;
  made->checks = how;
  return made;
}

run_options catalog_run(const catalog_options& how) {
  run_options options;
  options.about = describe_catalog(how);
  return options;
}

}  // namespace atomix::sim
