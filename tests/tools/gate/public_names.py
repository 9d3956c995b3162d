# SPDX-License-Identifier: Apache-2.0
"""Writes C++ that uses each name of a release's API reference, from the XML of Doxygen. See README.md."""

from __future__ import annotations

import itertools
import re
from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path
from xml.etree import ElementTree
from xml.etree.ElementTree import Element

# The arguments of class templates. Each other parameter becomes std::string.
ARGUMENTS = {
    "atomix::checker::machine_model": {"M": "samples::shelf"},
    "atomix::codec< T >": {"T": "int"},
    "atomix::leader_function": {"First": "index_t"},
    "atomix::resource_call": {"Handle": "counter"},
    "atomix::resources::added_fields": {"Version": "1", "Members": "int&"},
    "atomix::resources::added_in": {"Version": "1", "Operations": "samples::put"},
    "atomix::resources::not_compared": {"Members": "int&"},
    "atomix::resources::op_list": {"Messages": "samples::put"},
    "atomix::resources::typed_listeners": {"Events": "samples::events", "Listen": "samples::message<0>", "Unlisten": "samples::message<1>"},
    "atomix::stored_key::part": {"What": "store_condition::field::version"},
    "atomix::value_of_result": {"Result": "absl::StatusOr<int>"},
}
FOR_THE_COMPILER = ("atomix::task::promise_type",)
BY_HAND = "// by hand: "
SPECIFIERS = re.compile(r"\b(?:constexpr|virtual|static|friend|inline)\b ?")


def text_of(element: Element | None) -> str:
    text = "" if element is None else "".join(element.itertext())
    return re.sub(r"(?<=<) | (?=[>&*])|\.\.\.", "", SPECIFIERS.sub("", text)).strip()


def name_and_type(member: Element) -> tuple[str, str]:
    """Corrects two mistakes of Doxygen: it drops an empty `<>`, and takes the name `local` for a keyword."""
    name, type_ = text_of(member.find("name")), text_of(member.find("type"))
    if member.get("kind") == "variable" and not type_:
        return "local", name
    return name, "task<>" if type_ == "task" else type_


def without_arguments(name: str) -> str:
    return re.sub(r"<.*>", "", name)


def is_deduced(type_: str) -> bool:
    return re.search(r"\bauto\b", type_) is not None


def checked(expression: str, type_: str) -> str:
    return f"(void)({expression});" if is_deduced(type_) else f"USE(({expression}), {type_});"


def argument_lists(function: Element) -> list[str]:
    """All arguments, and only those without a default."""
    parameters = [(text_of(each.find("type")), each.find("defval") is not None) for each in function.iterfind("param")]
    lists = ([type_ for type_, _ in parameters], [type_ for type_, is_optional in parameters if not is_optional])
    return list(dict.fromkeys(", ".join(f"an<{type_}>()" for type_ in types) for types in lists))


@dataclass
class Scope:
    """The uses of the members of one class, or of the names that one header has in one namespace."""

    name: str
    type_: str = ""  # the class, with its arguments; empty for a namespace
    is_final: bool = False
    outer: str = ""  # the class around a nested one
    declarations: list[str] = field(default_factory=list)
    statements: list[str] = field(default_factory=list)

    def add(self, member: Element) -> None:
        (name, type_), kind = name_and_type(member), member.get("kind")
        qualified = f"{'Class' if self.type_ else self.name}::{name}"
        if kind in ("enum", "typedef") and self.is_final:
            self.declarations.append(f"using {name} = {qualified};")
        if kind == "enum":
            self.statements += [f"(void){qualified}::{text_of(value.find('name'))};" for value in member.iterfind("enumvalue")]
        elif kind == "typedef":
            self.statements.append(f"(void)an<{qualified}*>();")
        elif kind == "variable" and self.type_ and member.get("static") == "no":
            self.statements.append(f"FIELD({name}, {type_});")
        elif kind == "variable":
            self.statements.append(f"(void)&{qualified};")
        elif kind == "friend":
            self._add_operator(member, name, type_)
        elif self.type_ and name == without_arguments(self.name).rpartition("::")[2]:
            self._add_constructor(member)
        elif not name.startswith("~"):
            self._add_function(member, name, type_)

    def _add_operator(self, friend: Element, name: str, type_: str) -> None:
        operands = [f"an<{text_of(each.find('type'))}>()" for each in friend.iterfind("param")]
        self.statements.append(checked(f" {name.removeprefix('operator')} ".join(operands), type_))

    def _add_constructor(self, constructor: Element) -> None:
        for arguments in argument_lists(constructor):
            if self.is_final:
                self.statements.append(f"delete new Class({arguments});")
            else:
                self.declarations.append(f"CONSTRUCT({arguments})")

    def _add_function(self, function: Element, name: str, type_: str) -> None:
        reference = "&&" if function.get("refqual") == "rvalue" else "&"
        receiver = f"{'const ' if function.get('const') == 'yes' else ''}{'Self' if function.get('prot') == 'protected' else 'Class'}"
        owner = f"an<{receiver}{reference}>()." if self.type_ else f"{self.name}::"
        if trailing := re.search(r"\)[^()]*-> (.*)$", text_of(function.find("argsstring"))):
            type_ = trailing[1]
        self.statements += [checked(f"{owner}{name}({arguments})", type_ or "auto") for arguments in argument_lists(function)]

    def written(self, name: str) -> Iterator[str]:
        """A derived class sees the names that the members' declarations saw, and may call protected members."""
        if self.outer:
            yield f"struct around_{name} : {self.outer} {{"
        yield f"struct {name}{f' : {self.type_}' if self.type_ and not self.is_final else ''} {{"
        if self.type_:
            yield f"  using Class = {self.type_};"
            yield f"  using Self = {'Class' if self.is_final else name};"
        yield from (f"  {line}".replace("CONSTRUCT(", f"CONSTRUCT({name}, ").replace(", )", ")") for line in self.declarations)
        yield "  [[gnu::used]] static void use_all() {"
        yield from (f"    {line}" for line in self.statements)
        yield "  }"
        yield "};};" if self.outer else "};"


def is_usable(member: Element, owner: Element) -> bool:
    """Doxygen repeats inherited members; they are used with their own class."""
    is_own = member.get("id", "").startswith(f"{owner.get('id')}_1a")
    is_friend_class = member.get("kind") == "friend" and not member.findtext("name", "").startswith("operator")
    return is_own and member.get("prot") != "private" and not is_friend_class and "=delete" not in text_of(member.find("argsstring"))


def header_of(element: Element) -> str:
    location = element.findall("location")[0]
    return location.get("declfile") or location.attrib["file"]


def scope_of_class(compound: Element) -> Scope:
    name = compound.findtext("compoundname", "")
    parameters = [(each.findtext("declname") or text_of(each.find("type")).split()[-1], text_of(each.find("type")).startswith(("class", "resources::")))
                  for each in compound.iterfind("templateparamlist/param")]
    arguments = {parameter: ARGUMENTS.get(name, {}).get(parameter, "std::string") for parameter, _ in parameters}
    type_ = re.sub(r"\b\w+\b", lambda word: arguments.get(word[0], word[0]), name)
    if arguments and "<" not in name:
        type_ += f"<{', '.join(arguments.values())}>"
    scope = Scope(name, f"::{type_}", compound.get("final") == "yes")
    scope.declarations += [f"using {parameter} = {arguments[parameter]};" for parameter, is_type in parameters if is_type]
    scope.statements += [f"static_assert(std::derived_from<Class, {text_of(base)}>);"
                         for base in compound.iterfind("basecompoundref[@prot='public'][@refid]")]
    return scope


def initialization_of(compound: Element, members: list[Element]) -> list[str]:
    """Users fill in a struct by position too, so the order of its fields counts."""
    fields = [each for each in members if each.get("kind") == "variable" and each.get("static") == "no"]
    name = compound.findtext("compoundname", "").rpartition("::")[2]
    is_aggregate = compound.get("kind") == "struct" and compound.find("basecompoundref") is None and not any(
        each.findtext("name") == name or each.get("prot") == "private" for each in compound.iterfind(".//memberdef"))
    values = ", ".join(f"an<{name_and_type(each)[1]}>()" for each in fields)
    return [f"(void)Class{{{values}}};"] if is_aggregate and fields else []


@dataclass
class Reference:
    """The public names of a release."""

    scopes: dict[tuple[str, str], list[Scope]] = field(default_factory=lambda: defaultdict(list))  # by header and namespace
    templates: set[str] = field(default_factory=set)  # no rule finds arguments for these, so they are used by hand

    def add(self, compound: Element, namespaces: set[str]) -> None:
        name, kind = compound.findtext("compoundname", ""), compound.get("kind")
        members = [member for member in compound.iterfind(".//memberdef") if is_usable(member, compound)]
        plain = [member for member in members if member.find("templateparamlist") is None and member.get("kind") != "define"]
        prefix = "" if kind == "file" else f"{name}::"
        self.templates |= {prefix + text_of(member.find("name")) for member in members if member not in plain}
        if kind == "concept" or (kind == "struct" and not members and compound.find("templateparamlist") is not None):
            self.templates.add(name)
        elif kind == "namespace":
            for header in sorted({header_of(member) for member in plain}):
                self._add_scope(header, name, Scope(f"::{name}"), [member for member in plain if header_of(member) == header])
        elif kind in ("class", "struct"):
            scope = scope_of_class(compound)
            scope.statements += initialization_of(compound, members)
            namespace = max((each for each in namespaces if name.startswith(f"{each}::")), key=len)
            if (around := without_arguments(name).rpartition("::")[0]) != namespace:
                scope.outer = f"::{around}"
            self._add_scope(header_of(compound), namespace, scope, plain)

    def _add_scope(self, header: str, namespace: str, scope: Scope, members: list[Element]) -> None:
        for member in members:
            scope.add(member)
        self.scopes[header, namespace].append(scope)

    def written(self, release: str) -> Iterator[str]:
        yield "// Written by record.py: see README.md."
        yield from (f"{BY_HAND}{name}" for name in sorted({as_in_a_use(name) for name in self.templates}))
        numbers = itertools.count(1)
        for directive, is_simulated in (("#ifdef ATOMIX_SIMULATION", True), ("#else", False)):
            places = sorted(place for place in self.scopes if place[0].startswith("sim/") == is_simulated)
            yield directive
            yield from dict.fromkeys(f"#include <atomix/{header}>" for header, _ in places)
            for header, namespace in places:
                yield f"namespace {namespace} {{  // {header}"
                for scope in self.scopes[header, namespace]:
                    yield from scope.written(f"in_{release}_{next(numbers)}")
                yield "}"
        yield "#endif"


def as_in_a_use(name: str) -> str:
    """The name with the class or namespace around it. A constructor has the name of its class."""
    parts = without_arguments(name).split("::")
    if len(parts) > 1 and parts[-1] == parts[-2]:
        parts.pop()
    return "::".join(parts[-2:])


def unused_templates(recorded: str, by_hand: str) -> list[str]:
    """The templates of a recorded file that the code `by_hand` does not name."""
    wanted = re.findall(rf"^{BY_HAND}(.+)", recorded, re.M)
    return [name for name in wanted if not re.search(rf"\b{re.escape(name)}(?![\w=])", by_hand)]


def read(xml: Path) -> Reference:
    compounds = [each for path in sorted(xml.glob("*.xml")) for each in ElementTree.parse(path).iterfind("compounddef")
                 if each.get("prot") != "private" and each.findtext("compoundname") not in FOR_THE_COMPILER]
    namespaces = {each.findtext("compoundname", "") for each in compounds if each.get("kind") == "namespace"}
    reference = Reference()
    for compound in compounds:
        reference.add(compound, namespaces)
    return reference
