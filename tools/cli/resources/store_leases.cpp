// SPDX-License-Identifier: Apache-2.0
// `atomix store lease VERB NAME ...`
#include "resources/store/requests.hpp"

#include <absl/strings/numbers.h>

#include "tools/cli/resources/store_verbs.hpp"
#include "tools/cli/resources/verb_output.hpp"

namespace atomix::tools::store_command {
namespace {

// etcdctl pads its ids with zeros. Our ids are below 2^53, so their 16 hexadecimal digits begin
// with a zero, and their decimal digits do not.
std::optional<lease_id> parse_lease(const std::string& text) {
  lease_id decimal = 0;
  const bool is_decimal = absl::SimpleAtoi(text, &decimal);
  const bool is_of_etcdctl = text.size() == 16 && (text.front() == '0' || !is_decimal);
  if (!is_of_etcdctl && !text.starts_with("0x"))
    return is_decimal ? std::optional{decimal} : std::nullopt;
  lease_id hexadecimal = 0;
  return absl::SimpleHexAtoi(text, &hexadecimal) ? std::optional{hexadecimal} : std::nullopt;
}

int show_lease(const store<>& s, const arguments& a) {
  const auto found = await(s.lease(lease_in(a)), a.timeout);
  if (!found.ok()) return show(a, found.status());
  if (!*found) return fail("The lease has ended, or was never granted by this store.");
  const auto& [id, ttl, remaining, keys] = **found;
  if (a.keys_only) return show_column(a, keys, "key");
  return show_row(
      a,
      {{"id", id},
       {"ttl_ms", ttl.count()},
       {"remaining_ms", remaining.count()},
       {"keys", std::uint64_t{keys.size()}}});
}

}  // namespace

verb_option check_lease() {
  return takes::rule<arguments>([](const arguments& a) -> std::string {
    if (parse_lease(a.lease)) return {};
    return "'" + a.lease + "' is no id of a lease. Write a decimal number, or a hexadecimal one with 16 digits or after 0x.";
  });
}

lease_id lease_in(const arguments& a) {
  return parse_lease(a.lease).value_or(0);
}

void add_leases(const store_verbs& parent) {
  store_verbs verbs{parent, "lease", "Leases: when one ends, its keys are removed"};
  const verb_option id = takes::option(
      "ID",
      &arguments::lease,
      "The lease: a number, or the 16 hexadecimal digits that etcdctl prints",
      {.is_required = true, .type_name = "ID"});
  verbs.add(
      "grant",
      "Create a lease, and print its id",
      {takes::required(
          "--ttl",
          &arguments::ttl,
          "It ends this long after its last renewal",
          must_be::positive_duration(std::chrono::milliseconds{resources::store::lease_ms_max}))},
      [](auto& s, auto& a) { return show_number(a, "id", await(s.grant(a.ttl), a.timeout)); });
  verbs.add(
      "renew",
      "Give a lease its whole time again; exit code 1 if it has ended",
      {id, check_lease(), takes::no_as_answer},
      [](auto& s, auto& a) { return finish(a, s.renew(lease_in(a))); });
  verbs.add(
      "revoke",
      "End a lease now; exit code 1 if it had ended",
      {id, check_lease(), takes::no_as_answer},
      [](auto& s, auto& a) { return finish(a, s.revoke(lease_in(a))); });
  verbs.add(
      "show",
      "Print the time that a lease has left; exit code 1 if it has ended",
      {id,
       check_lease(),
       takes::option("--keys", &arguments::keys_only, "Print its keys instead"),
       takes::no_header,
       takes::no_as_answer},
      show_lease);
  verbs.add("list", "Print all leases", {takes::no_header}, [](auto& s, auto& a) {
    return show_table(
        a, await(s.leases(), a.timeout), {"id", "ttl_ms"}, [](const lease_info& each) {
          return table_row{each.id, each.ttl.count()};
        });
  });
}

}  // namespace atomix::tools::store_command
