// SPDX-License-Identifier: Apache-2.0
#include "resources/catalog.hpp"

#include "resources/host/machine_registry.hpp"

namespace atomix::resources {

#define ATOMIX_DEFINE_HOST(name) template class typed_machine_host<name::machine>;
ATOMIX_FOR_EACH_RESOURCE_TYPE(ATOMIX_DEFINE_HOST)
#undef ATOMIX_DEFINE_HOST

namespace {

template <class... Machines>
machine_registry registry_of(type_list<Machines...>) {
  machine_registry registry;
  static_cast<void>((registry.add<Machines>(), ...));
  return registry;
}

struct tasks_without_pause : tasks::machine {
  tasks_without_pause() { retry_at_once_by_default(); }
};

}  // namespace

machine_registry without_default_pauses(machine_registry machines) {
  const auto host = machines.make(tasks::machine::type_name);
  if (dynamic_cast<const typed_machine_host<tasks::machine>*>(host.get()) != nullptr)
    machines.add<tasks_without_pause>();
  return machines;
}

machine_registry builtin_machines() {
  return registry_of(catalog{});
}

std::unique_ptr<machine_host> make_machine_host(std::string_view type_name) {
  static const machine_registry builtin = builtin_machines();
  return builtin.make(type_name);
}

}  // namespace atomix::resources
