// SPDX-License-Identifier: Apache-2.0
#include "resources/host/machine_host.hpp"

#include "resources/machine/failed_commands.hpp"
#include "resources/state/state_slice.hpp"

namespace atomix::resources {
namespace {

void add_name(std::string& text, std::string_view resource) {
  constexpr std::size_t name_bytes_max = 200;
  text.insert(0, "resource '" + std::string(resource.substr(0, name_bytes_max)) + "': ");
}

}  // namespace

void name_failures(batch_results& results, std::string_view resource) {
  if (results.failures.empty()) return;
  for (machine_failure& failure : results.failures)
    add_name(failure.text, resource);
  for (task_reply& reply : results.replies)
    if (reply.error.ends_with(changes_stay)) add_name(reply.error, resource);
}

void name_failures(query_result& result, std::string_view resource) {
  if (result.has_thrown) add_name(result.error, resource);
}

query_result unknown_operation(std::string_view type, std::optional<type_version> stayed_at) {
  const std::string reason = stayed_at ? "Its migration has failed, so it is still at version "
                                             + std::to_string(*stayed_at) + "."
                                       : "The client may be newer than the server.";
  return {
      absl::StatusCode::kInvalidArgument,
      "The " + std::string(type) + " does not know this operation. " + reason,
      {}};
}

void machine_host::walk_slice(state_slice& slice) const {
  slice.number(state_hash());
}

}  // namespace atomix::resources
