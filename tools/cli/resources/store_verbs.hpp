// SPDX-License-Identifier: Apache-2.0
/// \file What the verbs of `atomix store` share.
#pragma once

#include "resources/store/store.hpp"

#include <absl/functional/function_ref.h>

#include "tools/cli/resources/resource_verbs.hpp"

namespace atomix::tools::store_command {

struct arguments : verb_arguments {
  std::string key;
  bool is_prefix = false;
  bool keys_only = false;
  bool in_parts = false;
  bool drops_all = false;
  store_revision revision = 0;
  std::uint64_t limit = 0;
  std::string lease = "0";  ///< see `lease_in`
  std::string file = "-";
  std::string etcd_url;
  bool catches_up = false;
  bool overwrites = false;
  bool replaces_source = false;
  std::string etcd_user;
  std::string etcd_ca;
  std::string etcd_certificate;
  std::string etcd_key;
  std::optional<std::string> history;
  std::optional<std::string> quota;
};

using store_verbs = resource_verbs<store<>, arguments>;

template <class Number>
int show_number(const arguments& a, const char* name, const absl::StatusOr<Number>& number) {
  if (!number.ok()) return show(a, number.status());
  print_record(a.output, {{name, *number}});
  return exit_ok;
}

inline int show_row(const arguments& a, const record& line) {
  a.output == output_format::json ? print_record(a.output, line)
                                  : print_table(a.output, keys_of(line), {line});
  return exit_ok;
}

[[nodiscard]] record record_of(const store_entry<>& entry);

/// Reads the keys with the prefix `a.key` at one revision. Each page may take `a.timeout`.
/// It stops at the first error of `take`.
[[nodiscard]] absl::Status read_pages(
    const store<>& from,
    const arguments& a,
    absl::FunctionRef<absl::Status(const store_range<>&)> take);

/// Checks `arguments::lease`: a decimal number, or a hexadecimal one as etcdctl prints it.
[[nodiscard]] verb_option check_lease();
/// Requires: the verb has `check_lease`.
[[nodiscard]] lease_id lease_in(const arguments& a);
void add_leases(const store_verbs& parent);

// These are defined in store_json.cpp.
[[nodiscard]] int run_txn(const arguments& a);
[[nodiscard]] int export_keys(const store<>& from, const arguments& a);
[[nodiscard]] int import_keys(const arguments& a);

// These are defined in store_from_etcd.cpp.
[[nodiscard]] bool is_from_etcd(const arguments& a);
[[nodiscard]] int import_from_etcd(const arguments& a);
void add_import(store_verbs& verbs);

}  // namespace atomix::tools::store_command
