# SPDX-License-Identifier: Apache-2.0
"""Prints those of its arguments that the installed wheel does not offer. python-names.txt describes their syntax."""

import inspect
import pkgutil
import sys


def exists(name: str) -> bool:
    """A field or a key of a typed dictionary need not be an attribute of its class."""
    try:
        pkgutil.resolve_name(name)
    except AttributeError:
        owner, _, member = name.rpartition(".")
        classes = getattr(pkgutil.resolve_name(owner), "__mro__", ())
        return any(member in inspect.get_annotations(each) for each in classes)
    return True


def accepts(name: str, parameters: list[str]) -> bool:
    signature = inspect.signature(pkgutil.resolve_name(name))
    names = [each.rstrip("=") for each in parameters]
    positional = names[: names.index("*")] if "*" in names else names
    signature.bind(*positional)
    signature.bind(**{each: None for each in names if each != "*"})
    signature.bind(**{each: None for each in parameters if each.isidentifier()})
    return list(signature.parameters)[: len(positional)] == positional


def is_offered(line: str) -> bool:
    if " extends " in line:
        child, parent = line.split(" extends ")
        return issubclass(pkgutil.resolve_name(child), pkgutil.resolve_name(parent))
    if " sets " in line:
        call, attribute = line.split(" sets ")
        name, _, arguments = call.rstrip(")").partition("(")
        return hasattr(pkgutil.resolve_name(name)(*arguments.split(", ")), attribute)
    name, parenthesis, parameters = line.rstrip(")").partition("(")
    return accepts(name, parameters.replace(",", " ").split()) if parenthesis else exists(name)


def main() -> None:
    for line in sys.argv[1:]:
        try:
            if not is_offered(line):
                print(line)
        except (AttributeError, ImportError, TypeError) as error:
            print(f"{line}: {error}")


if __name__ == "__main__":
    main()
