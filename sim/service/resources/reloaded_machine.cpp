// SPDX-License-Identifier: Apache-2.0
#include "sim/service/resources/reloaded_machine.hpp"

#include <optional>
#include <string>

namespace atomix::sim {

void reloaded_machine::follow(
    const resources::machine_host& machine,
    const user_type& type,
    resources::type_version version) {
  constexpr std::size_t bytes_per_entry = 1024;
  if (entries_to_skip_ > 0) {
    --entries_to_skip_;
    return;
  }
  copy_ = nullptr;
  const std::optional<std::string> saved = machine.save();
  if (!saved) return;
  entries_to_skip_ = saved->size() / bytes_per_entry;
  copy_ = type.fresh_host();
  const std::optional<resources::type_version> older = machine.stayed_at();
  older ? copy_->stay_at(*older) : copy_->begin_at(version);
  // The first replica that loads such a snapshot reports it.
  if (!copy_->load(*saved)) copy_ = nullptr;
}

}  // namespace atomix::sim
