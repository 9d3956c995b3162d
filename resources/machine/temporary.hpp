// SPDX-License-Identifier: Apache-2.0
/// \file Resources that cost little while they hold nothing, or are removed then.
#pragma once

#include "resources/machine/machine.hpp"

#include <concepts>
#include <string_view>

namespace atomix::resources {

/// For built-in types that often hold nothing. Such a resource is kept in its saved form, and a
/// temporary one is removed. Only commands for which `asks_for_removal` holds make it temporary.
template <class M>
concept may_be_temporary = requires(const M& m, std::string_view operation) {
  { m.holds_nothing() } -> std::same_as<bool>;
  { m.is_temporary() } -> std::same_as<bool>;
  { M::asks_for_removal(operation) } -> std::same_as<bool>;
};

/// Whether `operation` of `List` is a `Message` with the field `temporary` set.
template <class List, class Message>
[[nodiscard]] bool is_temporary_call(std::string_view operation) {
  const auto decoded = decode_op_as<List, Message>(operation);
  return decoded && decoded->temporary();
}

}  // namespace atomix::resources
