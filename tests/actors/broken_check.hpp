// SPDX-License-Identifier: Apache-2.0
/// \file Tests that a class checks its invariants.
#pragma once

#include "raft/base/check.hpp"

#include <functional>
#include <string>
#include <string_view>

namespace atomix::actors {

/// The sentence of the check that `act` breaks; empty if it breaks none.
inline std::string check_broken_by(const std::function<void()>& act) {
  struct listener final : check_listener {
    [[noreturn]] void on_broken(std::string_view /*where*/, std::string_view sentence) override {
      heard = sentence;
      throw check_abort{};  // NOLINT(hicpp-exception-baseclass)
    }
    std::string heard;
  } own;
  check_listener* const before = listen_to_checks(&own);
  std::string sentence;
  try {
    act();
  } catch (const check_abort&) {
    sentence = own.heard;
  }
  listen_to_checks(before);
  return sentence;
}

}  // namespace atomix::actors
