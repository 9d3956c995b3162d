// SPDX-License-Identifier: Apache-2.0
/// \file What the simulator knows of a user's resource type. The hosts of its machines have this
/// interface too.
/// Internal: installed only because other headers need it.
#pragma once

#include "actors/history/value.hpp"

#include "resources/host/machine_host.hpp"

#include <google/protobuf/message.h>

#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace atomix::sim {

class user_type {
 public:
  user_type() = default;
  user_type(const user_type&) = delete;
  user_type& operator=(const user_type&) = delete;
  virtual ~user_type() = default;

  /// Returns a fresh host of the specification; null if the type has none.
  [[nodiscard]] virtual std::unique_ptr<resources::machine_host> specification() const = 0;
  /// Returns a fresh host of the machine, which checks no invariants.
  [[nodiscard]] virtual std::unique_ptr<resources::machine_host> fresh_host() const = 0;
  /// Returns each query of the type, without fields.
  [[nodiscard]] virtual std::vector<std::string> empty_queries() const = 0;
  [[nodiscard]] virtual std::string call_text(bool is_query, std::string_view operation) const = 0;
  [[nodiscard]] virtual std::string event_text(std::string_view event) const = 0;
  /// Returns the type of the reply to an operation; null if it cannot be found out.
  [[nodiscard]] virtual const google::protobuf::Descriptor* reply_type(
      bool is_query, std::string_view operation) const = 0;
};

/// Returns a text such as `Deposit {account: "a" cents: 3}`.
[[nodiscard]] std::string text_with_type(const google::protobuf::Message& message);
/// Like `text_with_type`. Without a type, the fields have numbers in place of names.
[[nodiscard]] std::string text_of_reply(
    const google::protobuf::Descriptor* type, const std::string& bytes);
/// Returns the reply as a value of a history. Without a type, that is its text; nil if it is empty.
[[nodiscard]] checker::value value_of_reply(
    const google::protobuf::Descriptor* type, const std::string& bytes);

}  // namespace atomix::sim
