// SPDX-License-Identifier: Apache-2.0
/// \file The part of a machine's host that follows from its type, whatever its state.
/// Internal: installed only because other headers need it.
#pragma once

#include "resources/host/machine_host.hpp"
#include "resources/host/time_of_day.hpp"
#include "resources/machine/listener_command.hpp"
#include "resources/machine/machine.hpp"
#include "resources/machine/revisions.hpp"
#include "resources/machine/revocation.hpp"
#include "resources/machine/versions.hpp"

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace atomix::resources {

template <class M, class Operation>
concept names_keys = requires(const Operation& operation) {
  { M::keys_of(operation) } -> std::same_as<used_keys>;
};

/// The machine has a quota of its own. `atomix status` reports one that is full.
template <class M>
concept may_be_full = requires(const M& m) {
  { m.has_reached_quota() } noexcept -> std::same_as<bool>;
};

template <class M>
[[nodiscard]] bool is_machine_full([[maybe_unused]] const M& machine) {
  if constexpr (may_be_full<M>) return machine.has_reached_quota();
  return false;
}

/// Whether the machine refuses calls because of an import. `atomix status` reports that.
template <class M>
[[nodiscard]] bool is_machine_importing([[maybe_unused]] const M& machine) {
  if constexpr (requires { machine.has_unfinished_import(); })
    return machine.has_unfinished_import();
  return false;
}

template <replicated_machine M>
class machine_facts : public machine_host {
 public:
  [[nodiscard]] std::string_view type_name() const override { return M::type_name; }
  [[nodiscard]] bool keeps_listeners() const override { return takes_listeners<M>; }
  [[nodiscard]] bool follows_restores() const override { return hears_restores<M>; }
  [[nodiscard]] bool hears_time_of_day() const override { return awaits_time_of_day<M>; }
  [[nodiscard]] std::optional<type_version> keeps_revisions_since() const override {
    if constexpr (keeps_revisions<M>) return M::keeps_revisions_since;
    return std::nullopt;
  }

  [[nodiscard]] bool only_reads(std::string_view operation) const override {
    using commands = typename M::commands;
    if (listener_command_in(operation)) return true;
    if constexpr (has_read_commands<M>)
      return is_one_of<commands>(typename M::read_commands{}, operation);
    return false;
  }

  [[nodiscard]] revocation_support on_revocation() const override {
    if constexpr (hears_revocations<M>) return revocation_support::ends_waits;
    return only_informs<M> ? revocation_support::withholds_events : revocation_support::none;
  }
  [[nodiscard]] bool only_frees(std::string_view operation) const override {
    if constexpr (has_freeing_commands<M>) {
      if (is_one_of<typename M::commands>(typename M::freeing_commands{}, operation)) return true;
    }
    return machine_host::only_frees(operation);
  }
  [[nodiscard]] std::optional<std::string> without_data(
      [[maybe_unused]] std::string_view operation) const override {
    if constexpr (requires { M::without_data(operation); }) return M::without_data(operation);
    return std::nullopt;
  }

  [[nodiscard]] type_version own_version() const override { return version_of<M>; }
  [[nodiscard]] type_version version_with(
      operation_kind kind, std::string_view operation) const override {
    if (kind == operation_kind::query) return resources::version_with<M, queries_of<M>>(operation);
    if (listener_command_in(operation)) return 0;
    return resources::version_with<M, typename M::commands>(operation);
  }

  [[nodiscard]] std::optional<used_keys> keys_of(
      operation_kind kind, std::string_view operation) const override {
    return kind == operation_kind::query ? keys_in(queries_of<M>{}, operation)
                                         : keys_in(typename M::commands{}, operation);
  }

  [[nodiscard]] std::vector<listed_message> messages() const override {
    std::vector<listed_message> all;
    list(all, "command ", typename M::commands{});
    list(all, "query ", queries_of<M>{});
    const std::size_t first = all.size();
    list(all, "event ", events_of<M>{});
    // A machine does not say which version has added an event.
    for (std::size_t i = first; i < all.size(); ++i)
      all[i].since = version_of<M>;
    return all;
  }

 protected:
  static std::optional<listener_command> listener_command_in(std::string_view operation) {
    return takes_listeners<M> ? listener_command::decode(operation) : std::nullopt;
  }

  template <class... Messages>
  static std::string name_of(op_list<Messages...> /*list*/, std::string_view operation) {
    const std::vector<std::string> names{std::string{Messages{}.GetTypeName()}...};
    return names.at(static_cast<unsigned char>(operation.front()));
  }

 private:
  template <class... Messages>
  static void list(
      std::vector<listed_message>& all,
      [[maybe_unused]] std::string_view kind,
      op_list<Messages...> /*list*/) {
    [[maybe_unused]] std::size_t position = 0;
    (all.push_back(describe<Messages>(std::string{kind} + std::to_string(position++))), ...);
  }
  template <class Message>
  static listed_message describe(std::string place) {
    const Message& message = Message::default_instance();
    listed_message made{
        std::move(place),
        std::string{message.GetTypeName()},
        {},
        detail::first_version<M, Message>()};
    if constexpr (was_renamed<M, Message>) {
      for (const auto& name : M::former_names(message))
        made.former_names.emplace_back(name);
    }
    return made;
  }

  template <class... Operations>
  static std::optional<used_keys> keys_in(
      [[maybe_unused]] op_list<Operations...> list, [[maybe_unused]] std::string_view operation) {
    std::optional<used_keys> found;
    if constexpr ((names_keys<M, Operations> || ...)) {
      const auto ask = [&found]<class Operation>(const Operation& decoded) {
        if constexpr (names_keys<M, Operation>) found = M::keys_of(decoded);
      };
      try {
        static_cast<void>(decode_op(list, operation, ask));
      } catch (const std::bad_alloc&) {
        throw;  // rethrow: other replicas may have enough memory
      } catch (...) {
        return std::nullopt;
      }
    }
    return found;
  }
};

}  // namespace atomix::resources
