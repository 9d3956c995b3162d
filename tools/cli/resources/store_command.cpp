// SPDX-License-Identifier: Apache-2.0
// `atomix store VERB NAME ...`
#include "actors/config/quantities.hpp"

#include "resources/store/requests.hpp"

#include <absl/strings/str_cat.h>

#include "tools/cli/bench_operation.hpp"
#include "tools/cli/resources/store_verbs.hpp"
#include "tools/cli/resources/verb_output.hpp"

namespace atomix::tools::store_command {
namespace {

text_check revision_check() {
  return must_be::number(0, INT64_MAX);
}
verb_option take_key() {
  return takes::required("KEY", &arguments::key, "Key", must_be::not_empty());
}
verb_option take_prefix() {
  return takes::option("PREFIX", &arguments::key, "Only keys that begin with this");
}
verb_option take_prefix_flag() {
  return takes::option("--prefix", &arguments::is_prefix, "All keys that begin with KEY");
}
verb_option take_revision() {
  return takes::option(
      "--revision",
      &arguments::revision,
      "Read the store as it was then",
      {.check = revision_check()});
}

key_range range_in(const arguments& a) {
  return a.is_prefix || a.key.empty() ? key_range::prefix(a.key) : a.key;
}

record record_of(const store_event<>& e) {
  return {
      {"revision", e.revision},
      {"change", std::string{e.is_removal ? "removed" : "put"}},
      {"key", e.key},
      or_null("value", e.entry ? std::optional{e.entry->value} : std::nullopt)};
}

int show_usage(const arguments& a, const absl::StatusOr<store_usage>& u) {
  if (!u.ok()) return show(a, u.status());
  return show_row(
      a,
      {{"revision", u->revision},
       {"compacted", u->compacted},
       {"keys", u->keys},
       {"leases", u->leases},
       {"data_bytes", u->data_bytes},
       {"quota_bytes", u->limits.quota_bytes},
       {"history_bytes", u->history_bytes},
       {"history_limit", u->limits.history_bytes}});
}

// Only a read of a key shows an unfinished import.
int status(const store<>& s, const arguments& a) {
  const auto usage = await(s.usage(), a.timeout);
  const absl::Status read = usage.ok() ? await(s.get("-"), a.timeout).status() : absl::OkStatus();
  if (is_error_for(resources::store::refusal::unfinished_import, read))
    say(std::string{read.message()});
  return show_usage(a, usage);
}

int get(const store<>& s, const arguments& a) {
  const auto found = await(s.get(a.key, {a.revision, 0, a.level}), a.timeout);
  if (!found.ok()) return show(a, found.status());
  if (*found && a.output == output_format::json)
    return show_row(a, store_command::record_of(**found));
  return show(
      a,
      absl::StatusOr<std::optional<std::string>>{
          *found ? std::optional{(*found)->value} : std::nullopt});
}

int list(const store<>& s, const arguments& a) {
  const auto line_of = [&a](const store_entry<>& entry) {
    if (a.keys_only) return record{{"key", entry.key}};
    return store_command::record_of(entry);
  };
  std::vector<record> lines;
  const absl::Status read = read_pages(s, a, [&](const store_range<>& page) {
    std::ranges::transform(page.entries, std::back_inserter(lines), line_of);
    if (a.output == output_format::lines) print_table(a.output, {}, std::exchange(lines, {}));
    return absl::OkStatus();
  });
  if (!read.ok()) return show(a, read);
  print_table(a.output, keys_of(line_of({})), lines);
  return exit_ok;
}

// Each page is read at the newest revision, because the removals may compact an earlier one.
absl::StatusOr<std::uint64_t> remove_in_parts(const store<>& s, const arguments& a) {
  std::uint64_t removed = 0;
  for (key_range rest = range_in(a);;) {
    const auto page = await(s.keys(rest, {.limit = 10'000}), a.timeout);
    if (!page.ok()) return page.status();
    if (page->entries.empty()) return removed;
    const std::string end = page->entries.back().key + '\0';
    auto part = await(s.remove(key_range::between(rest.begin(), end)), a.timeout);
    if (!part.ok()) return part;
    removed += *part;
    rest = key_range::between(end, rest.end());
  }
}

// An unset variable of a shell must not select all keys.
std::string check_removal(const arguments& a) {
  if (a.drops_all) return a.key.empty() ? "" : "Give either a KEY or --all.";
  return a.key.empty() ? "KEY is missing or empty. To remove all keys, give --all." : "";
}

int remove(const store<>& s, const arguments& a) {
  const auto removed = a.in_parts ? remove_in_parts(s, a) : await(s.remove(range_in(a)), a.timeout);
  const int code = show_number(a, "removed", removed);
  if (absl::IsResourceExhausted(removed.status())) say("--in-parts removes any number of keys.");
  return removed.ok() && *removed == 0 ? exit_no : code;
}

int history(const store<>& s, const arguments& a) {
  const auto events = await(s.history(range_in(a), a.revision), a.timeout);
  if (!events.ok()) return show(a, events.status());
  std::vector<record> lines;
  for (const store_event<>& each : *events)
    lines.push_back(record_of(each));
  print_table(a.output, keys_of(record_of(store_event<>{})), lines);
  return exit_ok;
}

int print_changes(const store<>& s, const arguments& a, const stop_signals& signals) {
  struct progress {
    bell end;
    std::uint64_t printed = 0;
  };
  const auto shared = std::make_shared<progress>();
  const auto print =
      [shared, format = a.output, most = a.count](const std::vector<store_event<>>& events) {
        if (most != 0 && shared->printed >= most) return;
        for (const store_event<>& each : events)
          print_record(format, record_of(each));
        shared->printed += events.size();
        if ((most != 0 && shared->printed >= most) || has_output_failed()) shared->end.ring();
      };
  const store_watch watching = s.watch(range_in(a), print, {.from = a.revision});
  watching.ended().then([shared](const absl::Status&) { shared->end.ring(); });
  const auto began = await(watching.ready(), a.timeout);
  if (!began.ok()) return fail(began.status());
  say(absl::StrCat(
      "watching from revision ", a.revision == 0 ? *began + 1 : a.revision, "; Ctrl-C ends it."));
  while (!signals.take() && !is_reader_gone() && !is_readable(shared->end.fd()))
    wait_for_any({signals.fd(), shared->end.fd(), reader_gone_fd()});
  return watching.ended().is_ready() ? fail(watching.ended().get()) : exit_ok;
}

int watch(const arguments& a) {
  const stop_signals signals;
  return with_client(a, signals, [&](const client& c) {
    c.on_state_change([](session_state now) {
      if (now == session_state::expired)
        say("The cluster is out of reach; the watch resumes when it is back.");
    });
    return print_changes(c.get<store<>>(a.name), a, signals);
  });
}

std::string check_compaction(const arguments& a) {
  return a.drops_all == (a.revision != 0) ? "Give either a REVISION or --all." : "";
}

// A compaction keeps the values that its own revision has removed. A full cluster accepts no put
// that could add a later revision.
int compact(const store<>& s, const arguments& a) {
  if (!a.drops_all) return show(a, await(s.compact(a.revision), a.timeout).status());
  auto now = await(s.usage(), a.timeout);
  if (!now.ok() || now->history_bytes == 0) return show(a, now.status());
  const store_revision next = now->revision + 1;
  now = await(s.skip_to(next), a.timeout);
  if (now.ok() && now->compacted < next) now = await(s.compact(now->revision), a.timeout);
  return show(a, now.status());
}

std::string check_limits(const arguments& a) {
  return a.history || a.quota ? "" : "Give --history, --quota or both.";
}

int configure(const store<>& s, const arguments& a) {
  store_limits limits;
  if (a.history) limits.history_bytes = parse_size(*a.history).value();
  if (a.quota) limits.quota_bytes = parse_size(*a.quota).value();
  const auto before = await(s.usage(), a.timeout);
  if (!before.ok()) return show(a, before.status());
  const auto now = await(s.configure(limits), a.timeout);
  if (now.ok() && now->limits.history_bytes == before->limits.history_bytes
      && now->limits.quota_bytes == before->limits.quota_bytes) {
    say("Nothing was changed: the store had these limits already.");
  }
  return show_usage(a, now);
}

void add_keys(store_verbs& verbs) {
  verbs.add(
      "get",
      "Print the value of a key; exit code 1 if there is none",
      {take_key(), take_revision(), takes::level, takes::no_as_answer},
      get);
  verbs.add(
      "put",
      "Write a key, and print the new revision",
      {take_key(),
       takes::value("Value"),
       takes::option(
           "--lease", &arguments::lease, "The key ends with this lease", {.type_name = "ID"}),
       check_lease()},
      [](auto& s, auto& a) {
        return show_number(a, "revision", await(s.put(a.key, a.value, lease_in(a)), a.timeout));
      });
  verbs.add(
      "remove",
      "Remove keys, and print their number; exit code 1 if there was none",
      {takes::option("KEY", &arguments::key, "Key"),
       take_prefix_flag(),
       takes::option("--all", &arguments::drops_all, "All keys of the store, in place of KEY"),
       takes::rule(check_removal),
       takes::option(
           "--in-parts", &arguments::in_parts, "In several revisions, for more than 100,000 keys"),
       takes::no_as_answer},
      remove);
  verbs.add(
      "list",
      "Print entries in the order of their keys, all of one revision",
      {take_prefix(),
       take_revision(),
       takes::option("--limit", &arguments::limit, "At most so many; 0: all"),
       takes::option("--keys-only", &arguments::keys_only, "Print only the keys"),
       takes::level,
       takes::no_header},
      list);
  verbs.add_program(
      "txn",
      "Change several keys at once, if conditions hold; exit code 1 if they do not",
      {takes::document(
           R"(JSON: {"when": [{"key": "a", "version": 0}], "then": [{"put": "a", "value": "1"}, )"
           R"({"remove": "b/", "prefix": true}], "otherwise": [{"get": "a"}]})"),
       takes::no_as_answer},
      run_txn);
}

void add_changes(store_verbs& verbs) {
  const verb_option key = takes::option("KEY", &arguments::key, "Only changes of this key");
  const verb_option from = takes::option(
      "--from",
      &arguments::revision,
      "Begin with this revision",
      {.type_name = "REVISION", .check = revision_check()});
  verbs.add_program(
      "watch",
      "Print each change, without a gap across outages: revision, kind, key, value",
      {key,
       take_prefix_flag(),
       from,
       takes::option(
           "--count",
           &arguments::count,
           "End with the revision that completes this many changes; 0: never"),
       takes::new_sessions},
      watch);
  verbs.add(
      "history",
      "Print the changes that are not compacted yet",
      {key, take_prefix_flag(), from, takes::no_header},
      history);
}

void add_maintenance(store_verbs& verbs) {
  const takes::style size{.type_name = "SIZE", .check = must_be::positive_size()};
  verbs.add("status", "Print the revision, sizes and limits", {takes::no_header}, status);
  verbs.add(
      "compact",
      "Drop the history before a revision",
      {takes::option(
           "REVISION", &arguments::revision, "The oldest one to keep", {.check = revision_check()}),
       takes::option(
           "--all", &arguments::drops_all, "Make an empty revision, and keep only that one"),
       takes::rule(check_compaction)},
      compact);
  verbs.add(
      "configure",
      "Set the limits",
      {takes::option("--history", &arguments::history, "Compact beyond this size", size),
       takes::option("--quota", &arguments::quota, "Refuse puts beyond this size", size),
       takes::rule(check_limits)},
      configure);
  verbs.add(
      "export",
      "Print the entries of one revision as JSON Lines",
      {take_prefix(), take_revision()},
      export_keys);
  add_import(verbs);
  verbs.add_delete();
}

}  // namespace

record record_of(const store_entry<>& entry) {
  return {
      {"key", entry.key},
      {"value", entry.value},
      {"created", entry.created},
      {"modified", entry.modified},
      {"version", entry.version},
      entry.lease == 0 ? field{"lease", {}} : field{"lease", entry.lease}};
}

absl::Status read_pages(
    const store<>& from,
    const arguments& a,
    absl::FunctionRef<absl::Status(const store_range<>&)> take) {
  constexpr std::uint64_t page_keys = 2'000;
  key_range rest = key_range::prefix(a.key);
  read_options how{a.revision, 0, a.level};
  for (std::uint64_t left = a.limit == 0 ? UINT64_MAX : a.limit; left > 0; left -= how.limit) {
    how.limit = std::min(left, page_keys);
    const auto page = await(a.keys_only ? from.keys(rest, how) : from.range(rest, how), a.timeout);
    if (absl::IsOutOfRange(page.status()) && a.revision == 0) {
      say("A compaction has overtaken this read. For a longer history: atomix store configure "
          "--history.");
    }
    if (!page.ok()) return page.status();
    if (absl::Status taken = take(*page); !taken.ok() || !page->more) return taken;
    how.revision = page->revision;
    how.level = consistency::sequential;
    rest = key_range::between(page->entries.back().key + '\0', rest.end());
  }
  return absl::OkStatus();
}

void add_to(CLI::App& app, int& exit_code) {
  store_verbs verbs{
      app, exit_code, "store", "Keys with revisions, transactions, leases and watches"};
  add_keys(verbs);
  add_changes(verbs);
  add_leases(verbs);
  add_maintenance(verbs);
}

bench_operation bench_write(const client& c) {
  return [s = c.get<store<>>("bench store")](std::uint64_t number, std::function<void(bool)> done) {
    s.put(std::to_string(number), "value").then(tells(std::move(done)));
  };
}

}  // namespace atomix::tools::store_command
