// SPDX-License-Identifier: Apache-2.0
/// \file Receives what a program says about itself: for a test, or for a history file.
#pragma once

#include "actors/history/observed.hpp"

#include <string>
#include <string_view>

namespace atomix::actors {

/// The defaults are those of production. Used on the actors' thread.
class program_observer {
 public:
  program_observer() = default;
  program_observer(const program_observer&) = delete;
  program_observer& operator=(const program_observer&) = delete;
  virtual ~program_observer() = default;

  [[nodiscard]] virtual observed begin_call(
      std::string_view /*object*/, const std::string& /*f*/, const checker::value& /*argument*/) {
    return observed{nullptr};
  }
  /// Is called only if the tag changes. A program's tags end with it, without a call.
  virtual void on_tag(const std::string& /*tag*/, bool /*is_set*/) {}
  virtual void on_sometimes(std::string_view /*claim*/, bool /*holds*/) {}
  [[nodiscard]] virtual bool rarely(std::string_view /*name*/) { return false; }
  /// Reports a probable mistake of the program, which is also in its log.
  virtual void on_warning(const std::string& /*sentence*/) {}
};

}  // namespace atomix::actors
