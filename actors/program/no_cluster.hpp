// SPDX-License-Identifier: Apache-2.0
/// \file The session of a program that has no cluster: every call fails, and says why.
#pragma once

#include "resources/handle/invoker.hpp"

namespace atomix::actors {

class no_cluster final : public invoker {
 public:
  void command(const resource_name& resource, std::string, completion done) override {
    done(refusal_of(resource));
  }
  void query(const resource_name& resource, std::string, consistency, completion done) override {
    done(refusal_of(resource));
  }
  listener_id listen(const std::string&, event_listener) override { return {}; }
  listener_id watch_state(state_listener listener) override {
    listener(session_state::closed);
    return {};
  }
  void forget(listener_id) override {}

 private:
  static absl::Status refusal_of(const resource_name& resource) {
    return absl::FailedPreconditionError(
        "'" + resource.name + "' needs a cluster, but this program runs with without_cluster");
  }
};

}  // namespace atomix::actors
