// SPDX-License-Identifier: Apache-2.0
/// \file Reports each exception that escapes from a callback as a violation. Production only logs
/// it.
#pragma once

#include "sim/world/engine/violations.hpp"

#include "resources/handle/callbacks/callback_site.hpp"

#include <string>

namespace atomix::sim {

/// Listens to the callbacks of this thread until it is destroyed.
class callback_check final : public callback_listener {
 public:
  explicit callback_check(findings& found) : findings_(found), before_(listen_to_callbacks(this)) {}
  callback_check(const callback_check&) = delete;
  callback_check& operator=(const callback_check&) = delete;
  ~callback_check() override { listen_to_callbacks(before_); }

  void on_thrown(const std::string& sentence) override {
    const world& w = findings_.where();
    const bool is_of_user = w.environment_of(w.running()) != nullptr;
    findings_.add(
        "callbacks do not throw", sentence, is_of_user ? w.name_of(w.running()) : "clients");
  }

 private:
  findings& findings_;
  callback_listener* before_;
};

}  // namespace atomix::sim
