// SPDX-License-Identifier: Apache-2.0
#include "resources/local/local_port.hpp"

#include <absl/status/status.h>

#include <utility>

namespace atomix::resources {

void local_port::open(const std::string& address, answer done) {
  if (!address_.empty())
    return done(absl::FailedPreconditionError("This session takes messages already."));
  address_ = address;
  const bool any_port = address.ends_with(":0");
  if (any_port) address_.replace(address.size() - 1, 1, std::to_string(++all_->last_port));
  done(address_);
}

void local_port::serve(const std::string& name, service handle) {
  if (handle) {
    all_->by_address[address_ + " " + name] = std::move(handle);
  } else {
    all_->by_address.erase(address_ + " " + name);
  }
}

void local_port::request(
    const std::string& address,
    const std::string& name,
    std::string content,
    std::chrono::milliseconds /*timeout*/,
    answer done) {
  const auto found = all_->by_address.find(address + " " + name);
  if (found == all_->by_address.end())
    return done(absl::UnavailableError("No client takes this message at " + address + "."));
  const service handle = found->second;  // it may stop meanwhile
  handle(content, std::move(done));
}

}  // namespace atomix::resources
