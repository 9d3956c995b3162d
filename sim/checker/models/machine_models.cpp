// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/models/machine_model.hpp"
#include "sim/checker/models/models.hpp"

#include "resources/catalog.hpp"

namespace atomix::checker {
namespace {

template <class... Machines>
std::vector<machine_model_entry> models_of(resources::type_list<Machines...>) {
  return {{"machine:" + std::string(Machines::type_name), [](const std::string& name) -> model_ptr {
             return std::make_unique<machine_model<Machines>>(name);
           }}...};
}

}  // namespace

// The linker is told to keep this variable.
extern "C" const bool atomix_has_machine_models = []() noexcept {
  machine_models() = models_of(resources::catalog{});
  return true;
}();

}  // namespace atomix::checker
