// SPDX-License-Identifier: Apache-2.0
#include "sim/report/history.hpp"

#include "sim/world/record/escape.hpp"

#include "raft/base/utf8.hpp"

#include <algorithm>
#include <tuple>

namespace atomix::sim {
namespace {

struct placed_line {
  history_line line;
  std::uint64_t position = 0;
  bool of_this_moment = true;  // false: ends a call that began earlier

  [[nodiscard]] auto order() const {
    return std::tuple(line.at, position, of_this_moment, line.call, line.completion);
  }
};

std::string_view type_of(const history_line& l, const call_bar& call) {
  if (!l.completion) return ":invoke";
  if (call.op.known == checker::certainty::unknown) return ":info";
  return call.is_ok() ? ":ok" : ":fail";
}

/// The start or end of a fault, in the format of Jepsen's nemesis.
struct nemesis_line {
  sim_time at = 0;
  bool end = false;
  const fault_band* fault = nullptr;
};

std::vector<nemesis_line> nemesis_lines_of(const run_record& record) {
  std::vector<nemesis_line> lines;
  for (const fault_band& f : record.faults) {
    lines.push_back({f.from, false, &f});
    if (f.to > f.from && f.to < record.duration) lines.push_back({f.to, true, &f});
  }
  std::ranges::stable_sort(lines, {}, &nemesis_line::at);
  return lines;
}

std::string nemesis_text(const run_record& record, const nemesis_line& l, std::uint64_t index) {
  std::string who;
  for (const std::size_t lane : l.fault->lanes)
    who += (who.empty() ? "" : " ") + edn_string(record.lanes[lane].name);
  return "{:process :nemesis, :type :info, :f "
         + edn_keyword((l.end ? "stop-" : "start-") + l.fault->kind) + ", :value "
         + (who.empty() ? ":everybody" : "[" + who + "]") + ", :time " + edn_integer(l.at)
         + ", :index " + edn_integer(index) + "}\n";
}

// The reader turns these lone surrogates back into bytes.
std::string edn_of(const checker::value& v) {
  return escape_invalid_utf8(checker::to_text(v), "\\udc");
}

std::string call_text(const history_line& l, const call_bar& call, std::uint64_t index) {
  const checker::operation& op = call.op;
  std::string text = "{:process " + edn_of(op.process) + ", :type ";
  text += type_of(l, call);
  text += ", :f " + edn_keyword(op.f);
  text += ", :value " + edn_of(l.completion && call.is_ok() ? op.result : op.argument);
  text += ", :time " + edn_integer(l.at) + ", :index " + edn_integer(index);
  text += ", :key " + edn_of(*op.key);
  if (!op.model.empty()) text += ", :model " + edn_keyword(op.model);
  if (!l.completion && call.initial) text += ", :init " + edn_of(*call.initial);
  if (l.completion && op.index != 0) text += ", :log-index " + edn_integer(op.index);
  if (l.completion && !call.error.empty()) text += ", :error " + edn_string(call.error);
  return text + "}\n";
}

void write_finding(const reported_violation& f, text_sink& out) {
  out.write("{:sentence " + edn_string(f.sentence));
  out.write(", :where " + edn_string(f.where));
  out.write(", :time " + edn_integer(f.at) + "}");
}

void write_checks(const run_record& record, text_sink& out) {
  std::map<std::string, std::vector<const reported_violation*>> checks;
  for (const reported_violation& f : record.findings)
    checks[edn_keyword(f.check)].push_back(&f);
  out.write(" :checks {");
  const char* between = "";
  for (const auto& [check, findings] : checks) {
    out.write(between + check + " {:valid? false, :findings [");
    for (const reported_violation* f : findings) {
      if (f != findings.front()) out.write(" ");
      write_finding(*f, out);
    }
    out.write("]}");
    between = ",\n          ";
  }
  out.write("},\n");
}

}  // namespace

void write_history(const run_record& record, text_sink& out) {
  std::uint64_t index = 0;
  const std::vector<nemesis_line> faults = nemesis_lines_of(record);
  auto fault = faults.begin();
  const auto faults_until = [&](sim_time at) {
    for (; fault != faults.end() && fault->at <= at; ++fault)
      out.write(nemesis_text(record, *fault, index++));
  };
  for (const history_line& l : history_lines(record.calls)) {
    faults_until(l.at);
    out.write(call_text(l, record.calls[l.call], index++));
  }
  faults_until(~sim_time{0});
}

std::vector<history_line> history_lines(const std::vector<call_bar>& calls) {
  std::vector<placed_line> placed;
  placed.reserve(2 * calls.size());
  for (std::size_t i = 0; i < calls.size(); ++i) {
    const call_bar& call = calls[i];
    placed.push_back({{call.began(), i, false}, call.op.call, true});
    if (!call.is_open())
      placed.push_back({{call.ended(), i, true}, call.op.ret, call.ended() == call.began()});
  }
  std::ranges::sort(placed, {}, &placed_line::order);
  std::vector<history_line> lines;
  lines.reserve(placed.size());
  for (const placed_line& p : placed)
    lines.push_back(p.line);
  return lines;
}

void write_results(const run_record& record, text_sink& out) {
  const bool is_unknown = !record.findings.empty() && record.findings.front().check == "doubt";
  const std::string otherwise = is_unknown ? ":unknown" : "false";
  out.write("{:valid? " + (record.valid ? "true" : otherwise) + ",\n");
  out.write(" :seed " + edn_integer(record.seed) + ",\n");
  out.write(" :title " + edn_string(record.title) + ",\n");
  out.write(" :command " + edn_string(record.command) + ",\n");
  out.write(" :build " + edn_string(record.build) + ",\n");
  out.write(" :trace-hash \"" + hexadecimal(record.trace_hash) + "\",\n");
  out.write(" :duration " + edn_integer(record.duration) + ",\n");
  write_checks(record, out);
  out.write(" :statistics {");
  const char* between = "";
  for (const auto& [name, value] : record.statistics) {
    out.write(between + edn_string(name) + " " + edn_string(value));
    between = ",\n              ";
  }
  out.write("}}\n");
}

}  // namespace atomix::sim
