// SPDX-License-Identifier: Apache-2.0
/// \file The part of `atomix::topic<T>` that does not depend on the type: bytes.
#pragma once

#include "resources/handle/handle.hpp"

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

namespace atomix {

/// The calls of `topic` that do not depend on its type. Programs use `topic<T>`.
class topic_base : public handle {
 public:
  /// Identifies this resource type in the log and in `resource_name::type`.
  static constexpr std::string_view type_name = "topic";

  /// How many clients are subscribed.
  [[nodiscard]] future<std::uint64_t> subscribers(freshness level = {}) const;
  /// Removes the topic if it has no subscribers. False if it stays.
  [[nodiscard]] future<bool> prune() const;

 protected:
  topic_base(const std::shared_ptr<invoker>& session, const std::string& name);

  [[nodiscard]] future<std::uint64_t> publish_bytes(std::string content) const;
  [[nodiscard]] future<std::uint64_t> publish_and_wait_bytes(std::string content) const;
  [[nodiscard]] subscription listen(
      std::function<void(index_t, const std::string&)> listener) const;
};

}  // namespace atomix
