// SPDX-License-Identifier: Apache-2.0
// Messages are those of RFC 1035, section 4. The C library reads and writes the names in them.
#include "sim/guest/ip/name_server.hpp"

#include <absl/strings/match.h>
#include <absl/strings/str_format.h>
#include <arpa/inet.h>
#include <poll.h>
#include <resolv.h>

#include <array>
#include <ranges>
#include <utility>
#include <vector>

#undef p_type  // elf.h has a field of that name, and lint reads many sources as one

namespace atomix::guest {

namespace {

// Short, so that resolvers with a cache ask again within a run, and meet its faults.
constexpr std::uint32_t seconds_to_live = 5;

ip_port place_of_name_server() {
  return {ip_address{std::string_view{"\x7f\0\0\x0b", 4}}, NS_DEFAULTPORT};
}

std::string two_bytes(std::size_t number) {
  return std::string{bytes_of(htons(static_cast<std::uint16_t>(number)))};
}

std::uint16_t number_at(std::string_view bytes, std::size_t at) {
  return ntohs(plain_from<std::uint16_t>(bytes.substr(at)));
}

// --- Records

struct name_record {
  std::string name;
  ns_type type = ns_t_invalid;
  std::string value;
};

std::string reverse_name_of(const ip_address& ip) {
  std::string name;
  for (const char each : ip.bytes() | std::views::reverse) {
    const unsigned byte = static_cast<unsigned char>(each);
    name +=
        ip.is_v6() ? absl::StrFormat("%x.%x.", byte % 16, byte / 16) : absl::StrFormat("%d.", byte);
  }
  return name + (ip.is_v6() ? "ip6.arpa" : "in-addr.arpa");
}

// A name that is too long for the DNS gets no records.
std::vector<name_record> records_of(const address_book& hosts) {
  std::vector<name_record> all;
  for (const auto& [ip, names] : hosts.lines()) {
    for (const std::string& name : names) {
      std::array<unsigned char, NS_MAXCDNAME> packed{};
      const int size = ::dn_comp(name.c_str(), packed.data(), NS_MAXCDNAME, nullptr, nullptr);
      if (size < 0) continue;
      all.push_back({name, ip.is_v6() ? ns_t_aaaa : ns_t_a, std::string{ip.bytes()}});
      if (&name == &names.front())
        all.push_back({reverse_name_of(ip), ns_t_ptr, {packed.begin(), packed.begin() + size}});
    }
  }
  return all;
}

// --- Messages

struct name_question {
  std::string_view bytes;
  std::string name;
  std::uint16_t type = 0;
  std::uint16_t name_class = 0;
};

// Returns nothing unless the query has exactly one whole question.
std::optional<name_question> question_in(std::string_view query) {
  const auto* const begin = reinterpret_cast<const unsigned char*>(query.data());
  std::array<char, NS_MAXDNAME> name{};
  const int size =
      ::dn_expand(begin, begin + query.size(), begin + NS_HFIXEDSZ, name.data(), NS_MAXDNAME);
  if (size < 0 || ntohs(plain_from<HEADER>(query).qdcount) != 1) return std::nullopt;
  const std::size_t end_of_name = to_size(size);
  const std::string_view bytes = query.substr(NS_HFIXEDSZ, end_of_name + NS_QFIXEDSZ);
  if (bytes.size() != end_of_name + NS_QFIXEDSZ) return std::nullopt;
  return name_question{
      bytes, name.data(), number_at(bytes, end_of_name), number_at(bytes, end_of_name + 2)};
}

// It leaves out the answers that do not fit into the 512 bytes of UDP.
std::string reply_with(
    std::string_view query,
    ns_rcode code,
    std::string_view question = {},
    const std::vector<name_record>& answers = {}) {
  constexpr std::size_t name_of_question = NS_CMPRSFLGS << 8U | NS_HFIXEDSZ;  // a pointer to it
  std::string body{question};
  std::uint16_t count = 0;
  for (const name_record& each : answers) {
    std::string record = two_bytes(name_of_question) + two_bytes(each.type) + two_bytes(ns_c_in);
    record += bytes_of(htonl(seconds_to_live));
    record += two_bytes(each.value.size()) + each.value;
    if (NS_HFIXEDSZ + body.size() + record.size() > NS_PACKETSZ) break;
    body += record;
    ++count;
  }
  const auto asked = plain_from<HEADER>(query);
  HEADER head{};
  head.id = asked.id;
  head.opcode = asked.opcode;
  head.rd = asked.rd;
  head.qr = head.ra = 1;
  head.aa = code == ns_r_noerror || code == ns_r_nxdomain;
  head.rcode = static_cast<unsigned>(code) & 0xfU;
  head.qdcount = htons(question.empty() ? 0 : 1);
  head.ancount = htons(count);
  return std::string{bytes_of(head)} + body;
}

}  // namespace

name_server::name_server(ip_stack& stack, std::function<lookup_fate()> fate)
    : stack_(stack), fate_(std::move(fate)) {
  stack_.divert(place_of_name_server(), std::bind_front(&name_server::on_packet, this));
}

name_server::~name_server() {
  stack_.divert({}, nullptr);
}

std::optional<std::string> name_server::reply_to(std::string_view query) const {
  if (query.size() < NS_HFIXEDSZ || plain_from<HEADER>(query).qr != 0) return std::nullopt;
  const lookup_fate fate = fate_ ? fate_() : lookup_fate::answered;
  if (fate == lookup_fate::ignored) return std::nullopt;
  if (plain_from<HEADER>(query).opcode != ns_o_query) return reply_with(query, ns_r_notimpl);
  const std::optional<name_question> asked = question_in(query);
  if (!asked) return reply_with(query, ns_r_formerr);
  if (fate == lookup_fate::failed) return reply_with(query, ns_r_servfail, asked->bytes);
  if (asked->name_class != ns_c_in) return reply_with(query, ns_r_refused, asked->bytes);
  std::vector<name_record> found = records_of(stack_.hosts());
  std::erase_if(
      found, [&](const auto& each) { return !absl::EqualsIgnoreCase(each.name, asked->name); });
  if (found.empty()) return reply_with(query, ns_r_nxdomain, asked->bytes);
  // A known name without a record of that type is no NXDOMAIN (RFC 2308, section 2.2).
  std::erase_if(
      found, [&](const auto& each) { return asked->type != each.type && asked->type != ns_t_any; });
  return reply_with(query, ns_r_noerror, asked->bytes, found);
}

void name_server::on_packet(const packet& arrived) {
  using enum packet_kind;
  if (arrived.kind == datagram) {
    if (std::optional<std::string> reply = reply_to(arrived.bytes))
      stack_.receive({datagram, arrived.to, arrived.from, 0, *std::move(reply)});
  } else if (
      const auto found = connections_.find(arrived.connection); found != connections_.end()) {
    const std::shared_ptr<connection> one = found->second;
    one->stream.receive(arrived);
    if (!one->is_served) serve(*one);
    if (one->stream.is_over()) connections_.erase(arrived.connection);
  } else if (arrived.kind == connect) {
    open_connection(arrived);
  } else if (arrived.kind == data) {
    stack_.receive(arrived.answer(reset));
  }
}

void name_server::open_connection(const packet& request) {
  constexpr word buffer_bytes = word{1} << 20U;
  const auto one = std::make_shared<connection>(connection{
      {request.answer(packet_kind::accept),
       {buffer_bytes, buffer_bytes},
       [this](const packet& each) { stack_.receive(each); }}});
  connections_[request.connection] = one;
  one->stream.begin();
}

// Each read and write of the stream may bring further packets. Their bytes wait for this loop. A
// client that leaves a whole buffer of replies unread is reset.
void name_server::serve(connection& one) {
  tcp_stream& stream = one.stream;
  one.is_served = true;
  while (!stream.is_over() && !stream.is_closed()) {
    const std::size_t size = number_at(one.queries, 0);
    if (one.queries.size() >= 2 + size) {
      const auto reply = reply_to(std::string_view{one.queries}.substr(2, size));
      one.queries.erase(0, 2 + size);
      const std::string bytes = reply ? two_bytes(reply->size()) + *reply : "";
      if (stream.write(bytes) != std::ssize(bytes)) stream.abort();
    } else if (stream.unread() != 0) {
      one.queries += stream.read(stream.unread(), false).value_or("");
    } else if ((stream.events() & POLLRDHUP) != 0) {
      stream.close();
    } else {
      break;
    }
  }
  one.is_served = false;
}

}  // namespace atomix::guest
