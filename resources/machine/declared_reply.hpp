// SPDX-License-Identifier: Apache-2.0
/// \file The type of the reply to an operation, from what the machine's function returns.
/// Internal: installed only because other headers need it.
#pragma once

#include "resources/machine/machine.hpp"

#include <type_traits>
#include <utility>

namespace atomix::resources::detail {

template <class Returned>
struct reply_in {
  using type = std::conditional_t<message<Returned>, Returned, void>;
};
template <class Reply>
struct reply_in<absl::StatusOr<Reply>> {
  using type = Reply;
};

template <class M, class Message>
struct operation_facts {
  static constexpr bool is_command = op_position<typename M::commands, Message>::found;
  static constexpr bool is_query = op_position<queries_of<M>, Message>::found;

  static auto find_returned() {
    using std::declval;
    if constexpr (is_command) {
      return std::type_identity<decltype(declval<M&>().apply(
          declval<commit_context&>(), declval<const Message&>()))>{};
    } else if constexpr (is_query) {
      return std::type_identity<decltype(declval<const M&>().query(
          declval<query_context&>(), declval<const Message&>()))>{};
    } else {
      return std::type_identity<absl::Status>{};
    }
  }
  using returned = std::remove_cvref_t<typename decltype(find_returned())::type>;
};

/// A message, or void if the function returns none.
template <class M, class Operation>
using declared_reply = typename reply_in<typename operation_facts<M, Operation>::returned>::type;

}  // namespace atomix::resources::detail
