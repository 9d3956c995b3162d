// SPDX-License-Identifier: Apache-2.0
// `atomix store lease VERB NAME ...`
#include "resources/store/requests.hpp"

#include "tools/resources/store_verbs.hpp"
#include "tools/resources/verb_output.hpp"

namespace atomix::tools::store_command {
namespace {

int show_lease(const store<>& s, const arguments& a) {
  const auto found = await(s.lease(a.lease), a.timeout);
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

void add_leases(const store_verbs& parent) {
  store_verbs verbs{parent, "lease", "Leases: when one ends, its keys are removed"};
  const verb_option id = takes::required("ID", &arguments::lease, "The lease");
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
      {id, takes::no_as_answer},
      [](auto& s, auto& a) { return finish(a, s.renew(a.lease)); });
  verbs.add(
      "revoke",
      "End a lease now; exit code 1 if it had ended",
      {id, takes::no_as_answer},
      [](auto& s, auto& a) { return finish(a, s.revoke(a.lease)); });
  verbs.add(
      "show",
      "Print the time that a lease has left; exit code 1 if it has ended",
      {id,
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
