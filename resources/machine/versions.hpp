// SPDX-License-Identifier: Apache-2.0
/// \file How a type of resource changes while its replicas stay equal. The log says which version
/// is in force, and a machine behaves like that one. See docs/use/resources/your_own_type.md.
///
///   static constexpr unsigned version = 2;                     // 0 if it is left out
///   using added = op_list<added_in<1, Resize>, added_in<2, Drain, Peek>>;  // commands, queries
///   auto state() { return fields(permits_, since<2>(drained_)); }
///   void on_upgrade(commit_context&);                          // optional
///
/// For any other change of the state, the class of the earlier versions stays in the program:
///
///   using earlier = old_machine;                               // runs up to its own `version`
///   void migrate(commit_context&, const old_machine&);         // then this fills a new machine
///
/// If `migrate` throws, the resource stays unchanged, and the next version tries again.
#pragma once

#include "resources/machine/machine.hpp"

#include <algorithm>
#include <array>
#include <cstddef>

namespace atomix::resources {

/// Commands and queries that exist from this version on. Earlier versions refuse them.
template <type_version Version, class... Operations>
struct added_in {
  static constexpr type_version version = Version;  ///< the first one with these operations
  /// `Version` if `Operation` is one of these, otherwise 0.
  template <class Operation>
  static constexpr type_version version_of =
      (std::is_same_v<Operation, Operations> || ...) ? Version : 0;
};

/// Optional: `static constexpr unsigned version`, the newest version that the machine implements.
template <class M>
concept has_version = std::convertible_to<decltype(M::version), type_version> && requires {
  typename std::integral_constant<type_version, static_cast<type_version>(M::version)>;
};
/// The machine's `version`, or 0 if it declares none.
template <class M>
inline constexpr type_version version_of = 0;
/// The case of a machine that declares its version.
template <has_version M>
inline constexpr type_version version_of<M> = static_cast<type_version>(M::version);

/// Optional: `using added = op_list<added_in<...>, ...>`, the operations of later versions.
template <class M>
concept has_added = requires { typename M::added; };
/// Optional: `using earlier = old_machine`, the class that runs the versions before a migration.
template <class M>
concept has_earlier = requires { typename M::earlier; };

/// Optional: `void on_upgrade(commit_context&)`, called once for each version that comes into force
/// for a resource that exists, unless `migrate` is called instead. It may compute added fields from
/// the others.
template <class M>
concept hears_upgrades = requires(M m, commit_context& context) { m.on_upgrade(context); };

namespace detail {

template <class Operation, class... Additions>
constexpr type_version version_in(op_list<Additions...>) {
  return std::max({type_version{0}, Additions::template version_of<Operation>...});
}

template <class M, class Operation>
constexpr type_version first_version() {
  if constexpr (has_added<M>) {
    if (const type_version v = version_in<Operation>(typename M::added{}); v > 0) return v;
  }
  if constexpr (has_earlier<M>) {
    using old = typename M::earlier;
    const bool existed = op_position<typename old::commands, Operation>::found
                         || op_position<queries_of<old>, Operation>::found;
    return existed ? first_version<old, Operation>() : version_of<old> + 1;
  }
  return 0;
}

}  // namespace detail

/// For each position in one of M's lists, the first version that has the operation.
template <class M, class... Operations>
[[nodiscard]] constexpr auto first_versions(op_list<Operations...>) {
  return std::array<type_version, sizeof...(Operations)>{detail::first_version<M, Operations>()...};
}

/// The first version that has the encoded `operation`; one more than M's if none has.
template <class M, class List>
[[nodiscard]] type_version version_with(std::string_view operation) {
  static constexpr auto versions = first_versions<M>(List{});
  const std::size_t tag = operation.empty() ? List::size : static_cast<unsigned char>(operation[0]);
  return tag < versions.size() ? versions.at(tag) : version_of<M> + 1;
}

}  // namespace atomix::resources
