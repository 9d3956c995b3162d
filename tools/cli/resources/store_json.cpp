// SPDX-License-Identifier: Apache-2.0
// The verbs of `atomix store` that read or write JSON: txn, export and import.
#include "actors/config/json_shape.hpp"

#include "resources/store/requests.hpp"

#include "raft/base/text.hpp"

#include <absl/strings/ascii.h>
#include <absl/strings/escaping.h>
#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>
#include <absl/strings/str_split.h>
#include <absl/strings/substitute.h>
#include <nlohmann/json.hpp>

#include <cstdio>
#include <cstring>

#include "tools/cli/import/bolt_file.hpp"
#include "tools/cli/resources/store_import.hpp"
#include "tools/cli/resources/store_verbs.hpp"

namespace atomix::tools::store_command {
namespace {

using nlohmann::json;
namespace txn_proto = resources::store::proto;

// The readers below report errors with this function.
[[noreturn]] void reject(const std::string& why) {
  throw std::invalid_argument{why};
}

json parse_json(absl::string_view text) {
  constexpr std::size_t depth_max = 100;  // printing a value recurses for each level
  const json_shape shape{{text.data(), text.size()}, depth_max};
  if (shape.is_too_deep()) reject("lists are nested too deeply");
  if (const auto& name = shape.repeated_name()) reject(json(*name).dump() + " is given twice");
  try {
    return json::parse(text);
  } catch (const json::parse_error& e) {
    reject(absl::StrCat("this is not JSON in UTF-8, at byte ", e.byte));
  } catch (const json::out_of_range&) {
    reject("a number is too large");
  }
}

void expect_fields(const json& object, const std::vector<std::string>& known) {
  if (!object.is_object()) reject(absl::StrCat("expected an object, found ", object.type_name()));
  for (const auto& each : object.items()) {
    if (!std::ranges::contains(known, absl::StripSuffix(each.key(), "_base64"))) {
      reject(
          absl::StrCat(
              "\"", each.key(), "\" is not one of the fields ", absl::StrJoin(known, ", ")));
    }
  }
}

bool has(const json& object, const std::string& name) {
  return object.contains(name) || object.contains(name + "_base64");
}

std::string text_in(const json& object, const std::string& name) {
  const bool is_encoded = object.contains(name + "_base64");
  const auto found = object.find(is_encoded ? name + "_base64" : name);
  if (found == object.end() || !found->is_string())
    reject("\"" + name + "\" must be given, as a string");
  std::string text = found->get<std::string>();
  if (is_encoded && !absl::Base64Unescape(std::string{text}, &text))
    reject("\"" + name + "_base64\" is not Base64");
  // An export has both fields, and the plain one has a replacement character for each byte that is
  // not UTF-8.
  const auto shown = [](const json& value) {
    return value.dump(-1, ' ', false, json::error_handler_t::replace);
  };
  if (is_encoded && object.contains(name) && shown(object.at(name)) != shown(text))
    reject("\"" + name + "\" and \"" + name + "_base64\" differ; keep only the one that you mean");
  return text;
}

std::int64_t number_in(const json& object, const std::string& name) {
  const auto found = object.find(name);
  if (found == object.end() || found->is_null()) return 0;
  if (!found->is_number_integer()) reject("\"" + name + "\" must be a whole number");
  if (found->is_number_unsigned() && found->get<std::int64_t>() < 0)
    reject("a number is too large");
  return found->get<std::int64_t>();
}

bool flag_in(const json& object, const std::string& name) {
  const auto found = object.find(name);
  if (found != object.end() && !found->is_boolean())
    reject("\"" + name + "\" must be true or false");
  return found != object.end() && found->get<bool>();
}

key_range keys_in(const json& object, const std::string& name) {
  const std::string key = text_in(object, name);
  return flag_in(object, "prefix") ? key_range::prefix(key) : key;
}

// An unset variable in the text must not select all keys.
key_range keys_to_remove(const json& step) {
  const bool is_all = flag_in(step, "all");
  if (is_all != text_in(step, "remove").empty())
    reject(R"("remove" needs a key that is not empty; for all keys: {"remove": "", "all": true})");
  return is_all ? key_range::prefix("") : keys_in(step, "remove");
}

store_condition condition_in(const json& object) {
  // These names are in the order of their enumerations.
  const std::vector<std::string> fields{"version", "created", "modified", "value", "lease"};
  const std::vector<std::string> relations{"=", ">", "<", "!="};
  const auto is_given = [&object](const std::string& name) {
    return has(object, name);
  };
  const auto what = std::ranges::find_if(fields, is_given);
  if (std::ranges::count_if(fields, is_given) != 1)
    reject("a condition needs exactly one of " + absl::StrJoin(fields, ", "));
  expect_fields(object, {"key", "prefix", "is", *what});
  const auto how = std::ranges::find(relations, has(object, "is") ? text_in(object, "is") : "=");
  if (how == relations.end()) reject("\"is\" must be one of " + absl::StrJoin(relations, " "));
  const bool is_value = *what == "value";
  return {
      keys_in(object, "key"),
      static_cast<store_condition::field>(what - fields.begin()),
      static_cast<store_condition::relation>(how - relations.begin()),
      is_value ? 0 : number_in(object, *what),
      is_value ? text_in(object, *what) : ""};
}

// A parsed transaction, before there is a session to run it.
struct txn_plan {
  std::vector<std::function<void(store_txn<>&)>> calls;
  txn_proto::Txn outline;  // only the keys, for the checks of the store
};

void add_step(const json& step, txn_plan& to, txn_proto::Step& outline) {
  using resources::store::request_for;
  if (has(step, "put")) {
    expect_fields(step, {"put", "value", "lease"});
    const std::string key = text_in(step, "put");
    const std::string value = text_in(step, "value");
    const lease_id lease = number_in(step, "lease");
    outline.mutable_request_put()->set_key(key);
    to.calls.emplace_back([=](store_txn<>& txn) { txn.put(key, value, lease); });
  } else if (has(step, "remove")) {
    expect_fields(step, {"remove", "prefix", "all"});
    const key_range keys = keys_to_remove(step);
    *outline.mutable_request_delete_range() = request_for<txn_proto::Remove>(keys);
    to.calls.emplace_back([=](store_txn<>& txn) { txn.remove(keys); });
  } else if (has(step, "get")) {
    expect_fields(step, {"get", "prefix"});
    const key_range keys = keys_in(step, "get");
    *outline.mutable_request_range() = request_for<txn_proto::Range>(keys);
    to.calls.emplace_back([=](store_txn<>& txn) { txn.get(keys); });
  } else {
    reject("a step needs one of put, remove, get");
  }
}

void add_to_list(const std::string& list, const json& item, txn_plan& to) {
  if (list == "when") {
    const store_condition condition = condition_in(item);
    *to.outline.add_compare() = resources::store::request_for<txn_proto::Compare>(condition.keys);
    to.calls.emplace_back([=](store_txn<>& txn) { txn.when(condition); });
  } else if (list == "then") {
    to.calls.emplace_back([](store_txn<>& txn) { txn.then(); });
    add_step(item, to, *to.outline.add_success());
  } else {
    to.calls.emplace_back([](store_txn<>& txn) { txn.otherwise(); });
    add_step(item, to, *to.outline.add_failure());
  }
}

void read_txn(const std::string& bytes, txn_plan& into) {
  const auto text = decode_text(bytes);
  if (!text.ok()) reject(std::string{text.status().message()});
  const json all = parse_json(*text);
  expect_fields(all, {"when", "then", "otherwise"});
  for (const auto& list : all.items()) {
    if (!list.value().is_array() || list.key().ends_with("_base64"))
      reject("\"" + list.key() + "\" must be a list");
    for (const json& each : list.value())
      add_to_list(list.key(), each, into);
  }
}

absl::StatusOr<std::string> read_input(const std::string& path) {
  std::FILE* const file = path == "-" ? stdin : std::fopen(path.c_str(), "rbe");
  std::string text;
  std::array<char, 65'536> part{};
  while (file != nullptr && std::feof(file) == 0 && std::ferror(file) == 0)
    text.append(part.data(), std::fread(part.data(), 1, part.size(), file));
  const int error = file == nullptr || std::ferror(file) != 0 ? errno : 0;
  if (file != nullptr) std::fclose(file);
  if (error == 0) return text;
  return absl::InvalidArgumentError(
      absl::StrCat("'", path, "' cannot be read: ", std::strerror(error), "."));
}

void read_line(absl::string_view line, imported_keys& into) {
  if (absl::StripAsciiWhitespace(line).empty()) return;
  if (absl::StartsWith(absl::StripAsciiWhitespace(line), "["))
    reject("this is a JSON array. Write one object a line, for example with `jq -c '.[]'`");
  const json entry = parse_json(line);
  expect_fields(entry, {"key", "value", "lease", "created", "modified", "version"});
  const absl::Status added =
      into.add(text_in(entry, "key"), text_in(entry, "value"), number_in(entry, "lease"));
  if (!added.ok()) reject(std::string{added.message()});
}

absl::Status read_lines(const std::string& path, imported_keys& into) {
  auto text = read_input(path);
  if (!text.ok()) return text.status();
  if (etcd_import::bolt_file::begins_like_one(*text))
    return absl::InvalidArgumentError("A snapshot of etcd must be a file, not a pipe.");
  if (text->starts_with("\x1f\x8b") || text->starts_with("PK\x03\x04"))
    return absl::InvalidArgumentError("The input is compressed: unpack it first.");
  const std::string name = path == "-" ? "Standard input" : path;
  text = decode_text(*text);
  if (!text.ok()) {
    return absl::InvalidArgumentError(
        absl::StrCat(name, ", ", text.status().message(), ". Nothing was imported."));
  }
  if (text->empty()) say("The input is empty. The arguments are the name of the store, then FILE.");
  std::size_t number = 0;
  try {
    for (const absl::string_view line : absl::StrSplit(*text, '\n')) {
      ++number;
      read_line(line, into);
    }
  } catch (const std::invalid_argument& e) {
    return absl::InvalidArgumentError(
        absl::Substitute("$0, line $1: $2. Nothing was imported.", name, number, e.what()));
  }
  return absl::OkStatus();
}

int commit(const store<>& in, const txn_plan& plan, const arguments& a) {
  store_txn<> txn = in.txn();
  for (const auto& call : plan.calls)
    call(txn);
  const auto done = await(txn.commit(), a.timeout);
  if (!done.ok()) return show(a, done.status());
  const record summary{
      {"succeeded", done->succeeded}, {"revision", done->revision}, {"removed", done->removed}};
  a.output == output_format::json ? print_record(a.output, summary)
                                  : print_table(a.output, keys_of(summary), {summary});
  for (const auto& read : done->reads) {
    std::vector<record> lines;
    lines.reserve(read.size());
    for (const store_entry<>& each : read)
      lines.push_back(store_command::record_of(each));
    print_table(a.output, keys_of(store_command::record_of(store_entry<>{})), lines);
  }
  return done->succeeded ? exit_ok : exit_no;
}

}  // namespace

int run_txn(const arguments& a) {
  txn_plan plan;
  try {
    read_txn(a.value, plan);
  } catch (const std::invalid_argument& e) {
    return refuse_usage(absl::StrCat("The transaction cannot be read: ", e.what(), "."));
  }
  if (const absl::Status valid = resources::store::validate(plan.outline); !valid.ok())
    return refuse_usage(std::string{valid.message()});
  return with_client(a, [&](const client& c) { return commit(c.get<store<>>(a.name), plan, a); });
}

int export_keys(const store<>& from, const arguments& a) {
  std::uint64_t count = 0;
  store_revision revision = 0;
  const absl::Status read = read_pages(from, a, [&](const store_range<>& page) {
    for (const store_entry<>& each : page.entries)
      print_record(output_format::json, store_command::record_of(each));
    count += page.entries.size();
    revision = page.revision;
    return has_output_failed() || is_reader_gone() ? absl::CancelledError() : absl::OkStatus();
  });
  if (absl::IsCancelled(read) && read.message().empty()) return exit_ok;  // see `check_output`
  if (!read.ok()) return fail(absl::StrCat("The export is incomplete. ", read.message()));
  if (revision == 1) say("Nothing was ever written to this store: check its name.");
  say(absl::StrCat("keys exported at revision ", revision, ": ", count, "."));
  return exit_ok;
}

int import_keys(const arguments& a) {
  if (is_from_etcd(a)) return import_from_etcd(a);
  imported_keys all;
  if (const absl::Status read = read_lines(a.file, all); !read.ok())
    return refuse_usage(std::string{read.message()});
  return with_client(a, [&](const client& c) {
    const auto to = c.get<store<>>(a.name);
    const absl::Status is_safe = a.overwrites ? absl::OkStatus() : all.check_is_unused(to, a);
    return is_safe.ok() ? all.write(to, a) : fail(a, is_safe);
  });
}

}  // namespace atomix::tools::store_command
