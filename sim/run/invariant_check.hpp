// SPDX-License-Identifier: Apache-2.0
/// \file Reports each broken invariant as a violation. Production ends the process.
#pragma once

#include "sim/world/engine/violations.hpp"

#include "raft/base/check.hpp"

namespace atomix::sim {

/// Thrown out of the step that broke an invariant; the recorded violation says which.
struct broken_invariant : check_abort {};

/// A broken invariant ends the run and not the process.
class invariant_check final : public check_listener {
 public:
  explicit invariant_check(findings& f) : findings_(f), before_(listen_to_checks(this)) {}
  invariant_check(const invariant_check&) = delete;
  invariant_check& operator=(const invariant_check&) = delete;
  ~invariant_check() override { listen_to_checks(before_); }
  [[noreturn]] void on_broken(std::string_view where, std::string_view sentence) override {
    findings_.add("invariant", std::string{sentence}, std::string{where});
    throw broken_invariant{};
  }

 private:
  findings& findings_;
  check_listener* before_;
};

}  // namespace atomix::sim
