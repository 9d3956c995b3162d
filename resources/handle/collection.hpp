// SPDX-License-Identifier: Apache-2.0
/// \file What the typed handles share: they convert bytes to values of the user, and filter events.
#pragma once

#include "resources/handle/callbacks/callback_guard.hpp"
#include "resources/handle/codec.hpp"
#include "resources/handle/future.hpp"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

namespace atomix::resources {

/// Encodes a value with its `codec`. An absent value stays absent.
template <class T>
[[nodiscard]] std::optional<std::string> encode_optional(const std::optional<T>& from) {
  return from ? std::optional<std::string>{codec<T>::encode(*from)} : std::nullopt;
}

/// Decodes bytes with the `codec` of `T`. Errors: those of the codec; internal – it threw.
template <class T>
[[nodiscard]] absl::StatusOr<T> decode_one(const std::string& stored) {
  if constexpr (std::is_same_v<T, std::string>) {
    return stored;
  } else {
    std::optional<absl::StatusOr<T>> found;
    absl::Status thrown = try_codec([&] { found.emplace(codec<T>::decode(stored)); });
    if (!found) return thrown;
    return *std::move(found);
  }
}

/// Decodes an optional value: absent bytes give an absent value.
template <class T>
[[nodiscard]] absl::StatusOr<std::optional<T>> decode_optional(
    const std::optional<std::string>& stored) {
  if (!stored) return std::optional<T>{};
  absl::StatusOr<T> decoded = decode_one<T>(*stored);
  if (!decoded.ok()) return decoded.status();
  return std::optional<T>{*std::move(decoded)};
}

/// Decodes a key and its value. Errors: the first one of `decode_one`.
template <class K, class V>
[[nodiscard]] absl::StatusOr<std::pair<K, V>> decode_pair(
    const std::pair<std::string, std::string>& stored) {
  absl::StatusOr<K> key = decode_one<K>(stored.first);
  if (!key.ok()) return key.status();
  absl::StatusOr<V> value = decode_one<V>(stored.second);
  if (!value.ok()) return value.status();
  return std::pair<K, V>{*std::move(key), *std::move(value)};
}

/// Decodes each item with `decode`, which returns an `absl::StatusOr<T>`.
/// Errors: the first one of `decode`.
template <class T, class Stored, class Decode>
[[nodiscard]] absl::StatusOr<std::vector<T>> decode_all(
    const std::vector<Stored>& stored, const Decode& decode) {
  std::vector<T> all;
  all.reserve(stored.size());
  for (const Stored& each : stored) {
    absl::StatusOr<T> decoded = decode(each);
    if (!decoded.ok()) return decoded.status();
    all.push_back(*std::move(decoded));
  }
  return all;
}

/// Marks an error in decoding the reply to a command as an unknown outcome. The command took
/// effect, so the error must not say `not_done`.
template <class T>
[[nodiscard]] absl::StatusOr<T> after_command(absl::StatusOr<T> found) {
  if (!found.ok()) return unknown_outcome(std::move(found).status());
  return found;
}

/// `decode_optional` for the reply to a command.
template <class T>
[[nodiscard]] absl::StatusOr<std::optional<T>> decode_previous(
    const std::optional<std::string>& stored) {
  return after_command(decode_optional<T>(stored));
}

/// Returns a future for `decode` applied to the value of `stored`; errors are passed on. Use the
/// result in place of `stored`. `decode` runs lazily: on the thread that waits, or before a
/// continuation.
template <class T, class Stored, class Decode>
[[nodiscard]] future<T> decoded(const future<Stored>& stored, Decode decode) {
  using source = future_state<absl::StatusOr<Stored>>;
  const promise<T> result{future_access::state(stored).callbacks()};
  const auto make = [decode = std::move(decode)](source& from) -> absl::StatusOr<T> {
    std::optional<absl::StatusOr<T>> made;
    absl::Status thrown = try_callback({"A codec", {}, from.callbacks().get()}, [&] {
      const absl::StatusOr<Stored> read = from.value();
      made.emplace(read.ok() ? absl::StatusOr<T>{decode(*read)} : read.status());
    });
    if (!made) return thrown;
    return *std::move(made);
  };
  future_access::state(stored).attach_at_once([result, make](source& ready) {
    future_access::state(result.get_future()).set_later([make, from = ready.shared_from_this()] {
      return make(*from);
    });
  });
  return result.get_future().controlled_by(stored.control());
}

/// Decodes one field of an event. Returns nothing if that fails, and records the first error in
/// `status`.
template <class T>
[[nodiscard]] std::optional<T> decode_part(
    const std::optional<std::string>& stored, absl::Status& status) {
  absl::StatusOr<std::optional<T>> part = decode_optional<T>(stored);
  status.Update(part.status());
  if (!part.ok()) return std::nullopt;
  return *std::move(part);
}

/// Applies `decode_all` to the result of `stored`.
template <class T, class Stored, class Decode>
[[nodiscard]] future<std::vector<T>> all_decoded(
    const future<std::vector<Stored>>& stored, Decode decode) {
  return decoded<std::vector<T>>(
      stored, [decode](const std::vector<Stored>& all) { return decode_all<T>(all, decode); });
}

/// Turns the result of `size` into that of `is_empty`.
[[nodiscard]] inline future<bool> is_zero(const future<std::uint64_t>& size) {
  return decoded<bool>(size, [](std::uint64_t count) { return count == 0; });
}

/// Whether a listener that wants only changes of the kind `only` (absent: all kinds) gets a change
/// of `kind`. Clearing a collection counts as a removal.
template <class Kind>
[[nodiscard]] bool is_wanted(std::optional<Kind> only, Kind kind) {
  return !only || kind == *only || (*only == Kind::removed && kind == Kind::cleared);
}

/// A listener for events whose `element` is still encoded. It passes the wanted ones to `listener`.
template <template <class> class Event, class T>
[[nodiscard]] auto element_listener(
    std::optional<decltype(Event<T>::kind)> only, std::function<void(const Event<T>&)> listener) {
  return [only, listener = std::move(listener)](const Event<std::string>& raw) {
    if (!is_wanted(only, raw.kind)) return;
    Event<T> typed{};
    typed.kind = raw.kind;
    typed.index = raw.index;
    if constexpr (requires { Event<T>{}.expired; }) typed.expired = raw.expired;
    typed.status = raw.status;
    typed.element = decode_part<T>(raw.element, typed.status);
    listener(typed);
  };
}

}  // namespace atomix::resources
