// SPDX-License-Identifier: Apache-2.0
#include "resources/local/local_port.hpp"

#include <absl/status/status.h>

#include <utility>

namespace atomix::resources {
namespace {

std::string key_of_service(const std::string& address, const std::string& name) {
  return address + " " + name;
}

}  // namespace

void local_port::open(const std::string& address, answer done) {
  std::string bound = address;
  if (address.ends_with(":0")) {
    bound.pop_back();
    const auto known = addresses_.lower_bound(bound);
    if (known != addresses_.end() && known->starts_with(bound)) return done(*known);
    bound += std::to_string(++all_->last_port);
  }
  addresses_.insert(bound);
  for (const auto& [name, handle] : services_)
    all_->by_address[key_of_service(bound, name)] = handle;
  done(bound);
}

void local_port::serve(const std::string& name, service handle) {
  for (const std::string& address : addresses_) {
    all_->by_address.erase(key_of_service(address, name));
    if (handle) all_->by_address.emplace(key_of_service(address, name), handle);
  }
  services_.erase(name);
  if (handle) services_.emplace(name, std::move(handle));
}

void local_port::request(
    const std::string& address,
    const std::string& name,
    std::string content,
    std::chrono::milliseconds /*timeout*/,
    answer done) {
  const auto found = all_->by_address.find(key_of_service(address, name));
  if (found == all_->by_address.end())
    return done(absl::UnavailableError("No client takes this message at " + address + "."));
  // A copy, because the service may be removed during the call.
  const service handle = found->second;
  handle({}, content, std::move(done));
}

}  // namespace atomix::resources
