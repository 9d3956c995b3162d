// SPDX-License-Identifier: Apache-2.0
#include "resources/handle/port_registry.hpp"

#include "resources/handle/direct_errors.hpp"

#include "raft/base/prng.hpp"

#include <utility>

namespace atomix::resources {

void port_registry::set_address(const std::string& resource, std::string address) {
  const std::lock_guard lock{mutex_};
  addresses_[resource] = std::move(address);
}

std::string port_registry::address_of(const std::string& resource) const {
  const std::lock_guard lock{mutex_};
  const auto found = addresses_.find(resource);
  return found == addresses_.end() ? std::string{} : found->second;
}

std::uint64_t port_registry::add(
    direct_port& port, const std::string& name, direct_port::service service) {
  const std::lock_guard lock{mutex_};
  services& of_name = services_[name];
  of_name[++last_number_] = std::make_shared<const direct_port::service>(std::move(service));
  if (of_name.size() > 1) return last_number_;
  // The service is looked up for each request: it may be removed while that waits for its turn.
  auto serve = [weak = weak_from_this(), name](
                   const std::string& sender, const std::string& request, const auto& reply) {
    const auto self = weak.lock();
    const auto found = self == nullptr ? nullptr : self->newest(name);
    if (found == nullptr) return reply(no_such_service());
    (*found)(sender, request, reply);
  };
  port.serve(name, std::move(serve));
  return last_number_;
}

void port_registry::remove(direct_port& port, const std::string& name, std::uint64_t number) {
  // A service may own other consumers, so it is destroyed outside the lock.
  services::node_type removed;
  const std::lock_guard lock{mutex_};
  const auto found = services_.find(name);
  if (found == services_.end()) return;
  removed = found->second.extract(number);
  if (!found->second.empty()) return;
  services_.erase(found);
  port.serve(name, nullptr);
}

std::uint64_t port_registry::draw_first_turn() {
  const std::lock_guard lock{mutex_};
  return std::exchange(turn_, prng{turn_}.next());
}

std::shared_ptr<const direct_port::service> port_registry::newest(const std::string& name) const {
  const std::lock_guard lock{mutex_};
  const auto found = services_.find(name);
  return found == services_.end() ? nullptr : found->second.rbegin()->second;
}

}  // namespace atomix::resources
