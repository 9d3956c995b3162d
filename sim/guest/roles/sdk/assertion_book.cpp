// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/roles/sdk/assertion_book.hpp"

#include "sim/guest/roles/sdk/assertions.hpp"

namespace atomix::guest {

assertion_book::table::mapped_type& assertion_book::row_of(const std::string& claim) {
  const auto [row, is_new] = counts_.try_emplace(claim);
  const std::string& role = of_.link.stage.nodes()[of_.link.node].role;
  if (is_new && of_.role.is_known && of_.role.is_known(claim, role)) row->second["known"] = 1;
  return row->second;
}

void assertion_book::count_reached(const std::string& claim, bool has_passed) {
  table::mapped_type& row = row_of(claim);
  ++row["reached"];
  if (!has_passed || row["passed"]++ != 0) return;
  if (const sim::node_places* const places = of_.link.stage.places_of(of_.link.node))
    places->on_passed_assertion(claim);
}

// What follows the first failure of a run is only its consequence.
bool assertion_book::count_failure(const std::string& claim) {
  if (!of_.link.parts.findings.empty() || of_.link.parts.world.halted()) return false;
  count_reached(claim, false);
  table::mapped_type& row = row_of(claim);
  ++row["failed"];
  if (row.contains("known")) of_.node.log("(known failure: " + claim + ")");
  return !row.contains("known");
}

void assertion_book::on_setup_complete() {
  of_.node.log("(setup complete)");
  const bool is_first = test_schedule::of(of_.link).on_setup_complete();
  if (!is_first || !of_.link.stage.shared<sim::fault_history>().have_faults_begun()) return;
  of_.link.parts.system.on_warning(
      "faults began before the message 'setup complete'. To wait for it, set setup_complete to "
      "true");
}

void assertion_book::on_message(const std::string& line) {
  using enum sdk_message::kind;
  if (judge_.is_closed()) return;
  const sdk_message said = read_sdk_message(line);
  if (said.what == setup_complete) return on_setup_complete();
  if (said.what == event) return of_.node.log("(event) " + start_of_line(line));
  if (said.what == unreadable) return judge_.fail(said.claim, said.failure);
  if (said.what != assertion) return;
  static_cast<void>(row_of(said.claim));
  if (said.is_required) require(said.claim);
  if (said.failure.empty() && said.is_reached) count_reached(said.claim, said.has_passed);
  if (!said.failure.empty() && count_failure(said.claim)) judge_.fail(said.claim, said.failure);
}

}  // namespace atomix::guest
