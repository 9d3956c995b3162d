// SPDX-License-Identifier: Apache-2.0
/// \file Describes an exception that a user's code has thrown.
#pragma once

#include <memory>
#include <new>
#include <string>
#include <utility>

namespace atomix::resources {

/// A machine has run out of memory while it changed its state. `what` says where.
class machine_out_of_memory final : public std::bad_alloc {
 public:
  explicit machine_out_of_memory(std::string place)
      : place_(std::make_shared<const std::string>(std::move(place))) {}
  [[nodiscard]] const char* what() const noexcept override { return place_->c_str(); }

 private:
  std::shared_ptr<const std::string> place_;  // copying an exception must not throw
};

/// Type and text of the exception that is being handled, such as "std::out_of_range: map::at" or
/// "int"; at most 1,000 bytes. Rethrows what must not be caught: lack of memory, the cancellation
/// of a thread, and a broken invariant in the simulator.
/// Requires: called in a `catch` block.
[[nodiscard]] std::string text_of_exception();

}  // namespace atomix::resources
