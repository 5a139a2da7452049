__all__ = ['ttypes', 'constants', 'Registry']
