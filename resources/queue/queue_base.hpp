// SPDX-License-Identifier: Apache-2.0
/// \file The part of `atomix::queue<T>` that does not depend on the type: bytes.
#pragma once

#include "resources/handle/collection.hpp"
#include "resources/handle/handle.hpp"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace atomix::resources::queue {
class element_return;
class takes;
}  // namespace atomix::resources::queue

namespace atomix {

/// The settings of one queue, for all clients.
struct queue_config {
  std::uint64_t elements_max = 1'000'000;  ///< [1, 1'000'000]; `offer` fails beyond it
};

/// What a `queue_event` reports.
enum class queue_change : std::uint8_t {
  added,    ///< an element entered the queue
  removed,  ///< an element was taken or removed
  cleared,  ///< all elements were removed; the event has no element
};

/// A change of a queue.
template <class T>
struct queue_event {
  queue_change kind;         ///< what happened
  index_t index;             ///< log index of what caused it
  std::optional<T> element;  ///< absent for `cleared`
  absl::Status status;       ///< not ok: the element could not be decoded, and is absent
};

/// An element that is in the queue.
template <class T>
struct queued {
  index_t place;  ///< grows from one element to the next
  T element;      ///< as it was offered
};

/// The calls of `queue` that do not depend on its type. Programs use `queue<T>`.
class queue_base : public handle {
 public:
  /// Identifies this resource type in the log and in `resource_name::type`.
  static constexpr std::string_view type_name = "queue";
  /// The key of a status payload. It holds the bytes of an element that may not have been put back
  /// into the queue.
  static constexpr const char* element_payload = "atomix/element";

  /// The number of elements. Does not transfer them.
  [[nodiscard]] future<std::uint64_t> size(freshness level = {}) const;
  /// Whether `size` is 0, as it is for a resource that was never written.
  [[nodiscard]] future<bool> is_empty(freshness level = {}) const {
    return resources::is_zero(size(level));
  }
  /// Removes all elements.
  [[nodiscard]] future<void> clear() const;
  /// Sets the configuration, unless that was done before, and returns the configuration in force.
  /// Errors: invalid_argument – a value is out of its range.
  [[nodiscard]] future<queue_config> configure(const queue_config& wanted) const;

 protected:
  using bytes = std::optional<std::string>;
  using raw_event = queue_event<std::string>;
  /// A call that removes an element.
  struct removal {
    future<bytes> element;  ///< absent if there was none
    /// Puts the element back after a codec error, and returns the error for the caller.
    std::function<absl::Status(const std::string& element, const absl::Status& error)> put_back;
    /// Reports that the caller has the element, so that an orderly close need not wait for it.
    std::function<void()> keep = nullptr;
  };

  queue_base(const std::shared_ptr<invoker>& session, const std::string& name);

  [[nodiscard]] future<void> offer_bytes(std::string element) const;
  [[nodiscard]] removal begin_poll() const;
  /// Without `timeout` it waits forever.
  [[nodiscard]] removal begin_take(std::optional<std::chrono::milliseconds> timeout) const;
  [[nodiscard]] future<bytes> peek_bytes(freshness level) const;
  [[nodiscard]] future<bool> remove_bytes(std::string element) const;
  [[nodiscard]] future<bool> contains_bytes(std::string element, freshness level) const;
  [[nodiscard]] future<std::vector<queued<std::string>>> scan(
      index_t after, std::size_t limit, freshness level) const;
  [[nodiscard]] subscription listen(std::function<void(const raw_event&)> listener) const;

 private:
  [[nodiscard]] static removal removal_with(
      const future<bytes>& element, const std::shared_ptr<resources::queue::element_return>& back);

  std::shared_ptr<resources::queue::takes> waiting_;
};

}  // namespace atomix
