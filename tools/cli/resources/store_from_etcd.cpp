// SPDX-License-Identifier: Apache-2.0
// `atomix store import` from a running etcd, or from its snapshot.
#include "resources/store/requests.hpp"

#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>

#include <filesystem>

#include "tools/cli/import/server_source.hpp"
#include "tools/cli/import/snapshot_source.hpp"
#include "tools/cli/import/store_copy.hpp"
#include "tools/cli/password_input.hpp"
#include "tools/cli/resources/store_import.hpp"
#include "tools/cli/resources/store_verbs.hpp"

namespace atomix::tools::store_command {
namespace {

using etcd_import::etcd_source;
using resources::store::refusal;

// Returns the path of the snapshot; empty if the source is a server.
std::string snapshot_in(const arguments& a) {
  if (a.etcd_url.empty()) return a.file;
  std::error_code ignored;
  const bool is_path =
      !absl::StrContains(a.etcd_url, "://")
      && (a.etcd_url.ends_with(".db") || std::filesystem::exists(a.etcd_url, ignored));
  return is_path ? a.etcd_url : "";
}

bool is_directory_of_etcd(const std::string& path) {
  std::error_code ignored;
  return std::filesystem::exists(path + "/member/snap", ignored);
}

// Returns what is wrong with the options; empty if nothing is.
std::string complaint_about_source(const arguments& a) {
  if (a.file != "-" && !a.etcd_url.empty()) return "Give FILE or --from-etcd, not both.";
  const bool has_files = !(a.etcd_ca + a.etcd_certificate + a.etcd_key).empty();
  if (has_files && !a.etcd_url.starts_with("https://"))
    return "The --etcd-* files need a URL with https:// in --from-etcd.";
  const std::string path = snapshot_in(a);
  if (path.empty())
    return etcd_import::complaint_about({a.etcd_url, a.etcd_ca, a.etcd_certificate, a.etcd_key});
  if (!a.etcd_user.empty()) return "--etcd-user needs a URL in --from-etcd.";
  if (etcd_import::is_snapshot_file(path)) return {};
  if (a.etcd_url.empty() && !is_directory_of_etcd(path)) {
    return absl::StrCat(
        a.catches_up ? "--catch-up" : "--replace-source",
        " needs --from-etcd, or a snapshot of etcd as FILE.");
  }
  return absl::Substitute(
      "'$0' is neither a URL nor a readable snapshot of etcd. `etcdctl snapshot save` makes one; a "
      "stopped etcd has one as member/snap/db in its data directory.",
      path);
}

absl::StatusOr<std::unique_ptr<etcd_source>> open_source(const arguments& a) {
  if (const std::string path = snapshot_in(a); !path.empty())
    return etcd_import::open_snapshot_file(path);
  etcd_import::etcd_address address{a.etcd_url, a.etcd_ca, a.etcd_certificate, a.etcd_key};
  const std::size_t colon = a.etcd_user.find(':');
  address.user = a.etcd_user.substr(0, colon);
  if (colon != std::string::npos) {
    address.password = a.etcd_user.substr(colon + 1);
  } else if (!address.user.empty()) {
    absl::StatusOr<std::string> password = read_password(false);
    if (!password.ok()) return password.status();
    address.password = *std::move(password);
  }
  return etcd_import::open_server(address);
}

int fail_before_writing(const arguments& a, const absl::Status& why) {
  return fail(a, {why.code(), absl::StrCat(why.message(), " Nothing was imported.")});
}

void warn_about(etcd_source& from) {
  if (const std::string warning = from.warning(); !warning.empty()) say(warning);
}

// Clients remember revisions of etcd. The store continues above them, so that their watches start
// over.
int put_values(etcd_source& from, const store<>& to, const arguments& a) {
  imported_keys all;
  for (auto page = from.next_page(); !page.ok() || !page->empty(); page = from.next_page()) {
    if (!page.ok()) return fail_before_writing(a, page.status());
    for (etcd_import::kv::Entry& each : *page) {
      const absl::Status added =
          all.add(each.key(), std::move(*each.mutable_value()), each.lease());
      if (!added.ok()) return fail(absl::StrCat("Nothing was imported: ", added.message(), "."));
    }
  }
  const auto skipped = await(to.skip_to(from.revision() + 1'000'000), a.timeout);
  return skipped.ok() ? all.write(to, a) : show(a, skipped.status());
}

// `why` is the error with which the store has refused to become a copy.
int import_values_only(
    etcd_source& from, const client& c, const arguments& a, const absl::Status& why) {
  const bool is_used = is_error_for(refusal::used_store, why);
  const bool lacks_feature = (absl::IsFailedPrecondition(why) || absl::IsInvalidArgument(why)
                              || absl::IsUnimplemented(why))
                             && !is_error_for(refusal::older_source, why)
                             && !is_error_for(refusal::other_source, why);
  if (!is_used && !lacks_feature) return show(a, why);
  const std::string cause =
      is_used ? "The store has been written to. For a whole copy, stop its clients, and first "
                "delete it with `atomix store delete`."
              : "The cluster cannot keep etcd's revisions before `version 2 of store` is on; see "
                "`atomix upgrade status`.";
  if (a.catches_up) return fail(cause + " --catch-up has changed nothing.");
  if (is_used && !a.overwrites) {
    return fail(
        cause
        + " Nothing was imported. To put the values of etcd over newer ones, add --overwrite.");
  }
  say(cause
      + " This import writes only keys and values, also over newer ones. Revisions, versions, the order of creation, "
        "leases and their keys are lost.");
  return put_values(from, c.get<store<>>(a.name), a);
}

// An unfinished import may be repeated, because the store has refused all other calls since.
absl::Status check_is_empty(const etcd_import::import_target& to) {
  const auto usage = to.usage();
  if (!usage.ok()) return usage.status();
  if (usage->keys() == 0 || usage->has_unfinished_import()) return absl::OkStatus();
  return absl::FailedPreconditionError(
      "The store has keys already. To bring an earlier copy up to date, add --catch-up. To put the "
      "values of etcd over those of the store, also over newer ones, add --overwrite.");
}

int copy(etcd_source& from, const client& c, const arguments& a) {
  etcd_import::import_target to{c, a};
  if (!a.catches_up && !a.overwrites) {
    if (const absl::Status empty = check_is_empty(to); !empty.ok())
      return fail_before_writing(a, empty);
  }
  using enum etcd_import::import_target::other_source;
  const auto before = to.begin(from, a.replaces_source ? replace : refuse);
  if (!before.ok()) return import_values_only(from, c, a, before.status());
  const auto counts = etcd_import::copy_store(from, to, *before, a.catches_up);
  const auto after = counts.ok() ? to.finish() : counts.status();
  if (!after.ok()) {
    fail(after.status());
    return fail(
        "The import has stopped, and the store refuses other calls. Once the cause is removed, "
        "repeat it with --catch-up; or delete the store.");
  }
  say(absl::Substitute(
      "The store has $0 keys and $1 leases, from revision $2 of etcd.",
      after->keys(),
      after->leases(),
      from.revision()));
  if (counts->surplus != 0) {
    say(absl::StrCat(
        "Keys that etcd does not have: ",
        counts->surplus,
        a.catches_up ? ". They were removed." : ". They stay; --catch-up removes them."));
  }
  warn_about(from);
  print_record(a.output, {{"imported", counts->written}});
  return exit_ok;
}

}  // namespace

bool is_from_etcd(const arguments& a) {
  const bool has_options =
      !(a.etcd_url + a.etcd_user + a.etcd_ca + a.etcd_certificate + a.etcd_key).empty();
  return has_options || a.catches_up || a.replaces_source || etcd_import::is_snapshot_file(a.file)
         || is_directory_of_etcd(a.file);
}

int import_from_etcd(const arguments& a) {
  if (const std::string wrong = complaint_about_source(a); !wrong.empty())
    return refuse_usage(wrong);
  const auto from = open_source(a);
  if (!from.ok()) return fail_before_writing(a, from.status());
  return with_client(a, [&](const client& c) { return copy(**from, c, a); });
}

void add_import(store_verbs& verbs) {
  verbs.add_program(
      "import",
      "Copy an etcd, or write the keys of a JSON Lines file, except those with a lease",
      {takes::option(
           "FILE",
           &arguments::file,
           "A snapshot of etcd, or what `export` writes; by default standard input"),
       takes::option(
           "--from-etcd",
           &arguments::etcd_url,
           "Copy this etcd, with its revisions and leases",
           {.type_name = "URL"}),
       takes::option(
           "--catch-up",
           &arguments::catches_up,
           "Bring an earlier copy up to date, also by removing keys"),
       takes::option(
           "--overwrite",
           &arguments::overwrites,
           "Put the values into a store that is in use, also over newer ones"),
       takes::option(
           "--replace-source",
           &arguments::replaces_source,
           "Accept an etcd with another cluster id than the earlier copy had"),
       takes::option(
           "--etcd-user",
           &arguments::etcd_user,
           "Log in there; the password comes from standard input",
           {.type_name = "NAME"}),
       takes::option(
           "--etcd-ca", &arguments::etcd_ca, "The CA of that etcd", {.type_name = "FILE"}),
       takes::option(
           "--etcd-cert",
           &arguments::etcd_certificate,
           "A client certificate for it",
           {.type_name = "FILE"}),
       takes::option(
           "--etcd-key",
           &arguments::etcd_key,
           "The key of that certificate",
           {.type_name = "FILE"})},
      import_keys);
}

}  // namespace atomix::tools::store_command
