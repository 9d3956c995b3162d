// SPDX-License-Identifier: Apache-2.0
#include "sim/run/system_under_test.hpp"

#include "sim/run/node_deployment.hpp"
#include "sim/run/scenario/drawn_nodes.hpp"

namespace atomix::sim {

std::unique_ptr<deployment> system_under_test::deploy(const run_parts& parts) {
  return std::make_unique<node_deployment>(parts);
}

scenario system_description::blank() const {
  scenario made;
  made.nodes = nodes;
  return made;
}

scenario system_description::draw(const run_options& options) const {
  return draw_nodes(nodes, options);
}

}  // namespace atomix::sim
